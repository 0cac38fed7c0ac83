package io.foreshard.executor.customers;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes a customer towards its {@link Goal}, whoever has set it. Each item with a home of its own takes a migration, and then the keys at the customer's home
 * take one together. In that order the items end without entries, and a move that fails leaves the home as it was.
 *
 * <p>It requests each migration at most once, and keeps nothing: the next move reads from the shard map what is left. For one thread; blocks.
 */
final class CustomerMove {

    private static final CompletableFuture<?> NOTHING_TO_AWAIT = CompletableFuture.allOf();

    private final Goal goal;
    private final Requester requester;
    private final Homes homes;
    private boolean hasLeftOut;

    /** Reads and changes the homes of customers. Calls block. */
    interface Homes {

        /** Returns where the customer's future items are created. */
        Home homeOf(String customerId);

        /** Returns whether the keys at the customer's home can take one migration. */
        boolean migratesAsOne(Relocation.Wanted move);

        /** Learns how the migration of the keys at a customer's home has ended. Does not block. */
        void onOutcome(String customerId, MoveTracker.Outcome outcome);

        /**
         * Changes the home of the customer's future keys, and gives each existing one an entry.
         *
         * @param name of the move, for the customer's entry in the map
         */
        void handOver(Relocation.Wanted move, String name);
    }

    /** Makes the requests of a move, sets their pace, and learns what stays. */
    interface Requester {

        /** Limits the requests that are under way, and ends every wait once the move is no longer wanted. */
        Window window();

        /** Returns false after a failure that ends the move. */
        boolean mayRequest();

        /** The result completes after the requester has noted the outcome. */
        CompletableFuture<MoveTracker.Outcome> request(Relocation.Wanted move, Home home, boolean keysAtHome);

        void onBlocked(String obstacle);

        /** Is asked after the items, of which some may have stayed. */
        boolean mayChangeHome();

        /** Gives a handover its name, and counts it once it has returned. */
        void handOver(Relocation.Wanted move, Consumer<String> underName);
    }

    CustomerMove(Goal goal, Requester requester, Homes homes) {
        this.goal = goal;
        this.requester = requester;
        this.homes = homes;
    }

    /** Returns whether nothing was left out: all that the goal wants was requested, and has ended in some way. */
    boolean run() throws InterruptedException {
        Home home = homes.homeOf(goal.customerId());
        Optional<Relocation> ofHome = goal.ofHome(home);
        takeSteps(stepsOfItems(home, ofHome));
        if (ofHome.isPresent() && requester.mayChangeHome()) {
            takeSteps(List.of(() -> goal.ofHome(home)
                    .flatMap(this::unlessBlocked)
                    .<CompletableFuture<?>>map(move -> changeHome(move, home))
                    .orElse(NOTHING_TO_AWAIT)));
        }
        return !hasLeftOut;
    }

    /** While the home is blocked, its keys wait for it. They would otherwise go one by one. */
    private List<Supplier<CompletableFuture<?>>> stepsOfItems(Home home, Optional<Relocation> ofHome) {
        Relocation.Wanted move = ofHome.orElse(null) instanceof Relocation.Wanted wanted ? wanted : null;
        boolean keysGoWithHome = move == null ? ofHome.isPresent() : homes.migratesAsOne(move);
        PartitionId target = move == null ? home.partition() : move.target();
        List<Supplier<CompletableFuture<?>>> steps = new ArrayList<>();
        goal.items(home, keysGoWithHome).forEach((item, own) -> steps.add(() -> moveItem(item, own, target)));
        return steps;
    }

    private void takeSteps(List<Supplier<CompletableFuture<?>>> steps) throws InterruptedException {
        List<CompletableFuture<?>> taken = new ArrayList<>();
        for (Supplier<CompletableFuture<?>> step : steps) {
            Optional<CompletableFuture<?>> admitted =
                    requester.window().admit(() -> requester.mayRequest() ? step.get() : NOTHING_TO_AWAIT);
            admitted.ifPresent(taken::add);
            if (admitted.isEmpty() || !requester.mayRequest()) {
                hasLeftOut = true;
                break;
            }
        }
        hasLeftOut |= !requester.window().awaitEnd(taken);
    }

    private CompletableFuture<?> moveItem(ItemId item, Home home, PartitionId customersTarget) {
        return goal.ofItem(item, home.partition(), customersTarget)
                .flatMap(this::unlessBlocked)
                .<CompletableFuture<?>>map(move -> requester.request(move, home, /* keysAtHome= */ false))
                .orElse(NOTHING_TO_AWAIT);
    }

    private CompletableFuture<?> changeHome(Relocation.Wanted move, Home home) {
        if (homes.migratesAsOne(move)) {
            return requester
                    .request(move, home, /* keysAtHome= */ true)
                    .thenAccept(outcome -> homes.onOutcome(goal.customerId(), outcome));
        }
        requester.handOver(move, name -> homes.handOver(move, name));
        return NOTHING_TO_AWAIT;
    }

    private Optional<Relocation.Wanted> unlessBlocked(Relocation relocation) {
        return switch (relocation) {
            case Relocation.Wanted move -> Optional.of(move);
            case Relocation.Blocked(String obstacle) -> {
                hasLeftOut = true;
                requester.onBlocked(obstacle);
                yield Optional.empty();
            }
        };
    }
}
