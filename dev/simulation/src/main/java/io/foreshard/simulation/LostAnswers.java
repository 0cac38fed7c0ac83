package io.foreshard.simulation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.ReceiptRules;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.Senders;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The first act of a seed: one sidecar appends to one key, and most of its calls are lost, late or unanswered. Meanwhile the key moves, the stores are restored
 * or fail over to an earlier state, and pauses outlast the receipts. Such stores may lose writes, which the invariants of the later acts forbid. No write may
 * be applied twice even here, and none that was reported as not done. Mutable; belongs to one thread.
 */
final class LostAnswers {
    /** Seeds with any other bug leave this act out. */
    static final Set<Bug> BUGS = Set.of(
            Bug.BATCH_LEAVES_NO_RECEIPT,
            Bug.OLD_BATCH_APPLIED,
            Bug.LATE_BATCH_APPLIED,
            Bug.INQUIRY_CANCELS_NOTHING,
            Bug.INQUIRY_FOLLOWS_KEY,
            Bug.UNANSWERED_SENDER_REUSED,
            Bug.FORGOTTEN_RECEIPT_TAKEN_FOR_NONE,
            Bug.RESTORED_STORE_CLEARS_WRITE);

    private static final int STEPS = 300;
    private static final int MAX_WAITING = 3;
    private static final ItemId ITEM = new ItemId("customer", "journal");
    private static final ReceiptRules RULES = new ReceiptRules(Duration.ofSeconds(1), Duration.ofSeconds(3));
    private static final DefaultRule RULE = new DefaultRule(List.of(new PartitionId("a"), new PartitionId("b")), 1);

    private final World world;
    private final Dice dice;
    private final List<Server> servers;
    private final List<Writer> waiting = new ArrayList<>();
    private final List<Runnable> answers = new ArrayList<>();
    private final Set<String> reportedAsNotDone = new HashSet<>();
    private Home home = RULE.homeOf(ITEM);
    private long nowMillis;
    private long names;

    /** A store, and what the sidecar has for it. Its requests end with its connections. */
    private final class Server {
        final ModelPartitionStore store;
        final Senders senders = new Senders(() -> new UUID(0, ++names));
        final List<Runnable> requests = new ArrayList<>();
        String knownName;
        Runnable backup;
        long backupEpoch = home.epoch();

        Server(PartitionId id) {
            store = new ModelPartitionStore(id, () -> Instant.ofEpochMilli(nowMillis), RULES, world.rules);
            store.initialize(RULE);
            knownName = store.server();
            backup = store.backUp();
        }
    }

    LostAnswers(World world, Dice dice) {
        this.world = world;
        this.dice = dice;
        this.servers = RULE.partitions().stream().map(Server::new).toList();
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            nowMillis +=
                    dice.chance(0.01) ? dice.between(0, 2 * RULES.retention().toMillis()) : 1;
            Server server = dice.pick(servers);
            switch (dice.below(12)) {
                case 0, 1 -> beginWrite();
                case 2, 3, 4 -> deliverOne(server.requests);
                case 5, 6 -> deliverOne(answers);
                case 7, 8 -> timeOutOne();
                case 9 -> move(server);
                case 10 -> server.store.trim(0);
                default -> backUpOrRestore(server);
            }
            check();
        }
    }

    private void beginWrite() {
        if (waiting.size() < MAX_WAITING) {
            Writer writer = new Writer("write " + ++names);
            waiting.add(writer);
            writer.attempt();
        }
    }

    private void deliverOne(List<Runnable> messages) {
        if (!messages.isEmpty()) {
            Runnable message = messages.remove(dice.below(messages.size()));
            if (dice.chance(0.8)) {
                message.run();
            }
        }
    }

    private void timeOutOne() {
        if (!waiting.isEmpty()) {
            dice.pick(waiting).onTimeout.run();
        }
    }

    private Server serverOf(Home owner) {
        return servers.get(RULE.partitions().indexOf(owner.partition()));
    }

    private void move(Server target) {
        ModelPartitionStore source = serverOf(home).store;
        Optional<ItemSnapshot> copy = source.inspect(ITEM).snapshot();
        if (target.store == source || copy.isEmpty()) {
            return;
        }
        Fence fence = new Fence(home.epoch() + 1, 1);
        target.store.execute(ITEM, new StoreCommand.InstallShadow(fence, copy.get(), 0));
        source.execute(ITEM, new StoreCommand.Freeze(fence));
        target.store.execute(ITEM, new StoreCommand.Prepare(fence, copy.get()));
        target.store.execute(ITEM, new StoreCommand.Activate(fence));
        source.execute(ITEM, new StoreCommand.Release(fence, target.store.id()));
        home = new Home(target.store.id(), fence.epoch());
        world.log(() -> ITEM + " moves to " + home);
    }

    /** A home does not go back beyond the key's arrival, which would lose the key. A former home is fenced at once, as its audit does it. */
    private void backUpOrRestore(Server server) {
        boolean isHome = server == serverOf(home);
        if (dice.chance(0.5) || (isHome && server.backupEpoch != home.epoch())) {
            server.backup = server.store.backUp();
            server.backupEpoch = home.epoch();
            return;
        }
        world.log(() -> server.store.id() + " returns to an earlier state");
        server.backup.run();
        server.requests.clear();
        if (!isHome) {
            ModelItem held = server.store.item(ITEM);
            held.delete();
            held.becomeOwnedBy(new OwnerRecord(
                    Role.RELEASED,
                    home.epoch(),
                    new Fence(home.epoch(), 1),
                    false,
                    false,
                    Optional.of(home.partition())));
        }
    }

    private void check() {
        Set<String> seen = new HashSet<>();
        Optional<ItemValue> value = serverOf(home).store.item(ITEM).content().value();
        String journal = value.orElse(null) instanceof ItemValue.StringValue(Bytes text) ? text.utf8() : "";
        for (String entry : journal.lines().toList()) {
            if (!seen.add(entry)) {
                throw new Violation("no write is applied twice", entry + " at " + home);
            }
            if (reportedAsNotDone.contains(entry)) {
                throw new Violation("a write that was applied is never reported as not done", entry + " at " + home);
            }
        }
    }

    /** One write, with one call under way at a time. */
    private final class Writer {
        private final String name;
        private WriteAttempts attempts = WriteAttempts.WITHOUT_EFFECT;
        private Runnable onTimeout = () -> {};
        private int calls;

        Writer(String name) {
            this.name = name;
        }

        void attempt() {
            Home asked = home;
            if (!attempts.mayGoTo(asked) || dice.chance(0.1)) {
                giveUp();
                return;
            }
            Server server = serverOf(asked);
            BatchId batch = server.senders.next(
                    (sender, number) -> new BatchId(sender, number, server.knownName, 0, nowMillis));
            Write write = new Write(ITEM, asked.epoch(), new Mutation.Append(Bytes.utf8(name + "\n")));
            world.log(() -> name + " goes to " + asked + " as " + batch);
            Runnable unanswered = () -> {
                if (world.has(Bug.UNANSWERED_SENDER_REUSED)) {
                    server.senders.release(batch);
                }
                inquire(batch, asked);
            };
            call(
                    server,
                    () -> apply(server, batch, write),
                    unanswered,
                    answer -> answer.ifPresentOrElse(
                            outcome -> {
                                server.senders.release(batch);
                                end(outcome, asked);
                            },
                            unanswered));
        }

        private static Optional<WriteOutcome> apply(Server server, BatchId batch, Write write) {
            try {
                return Optional.of(server.store.apply(batch, List.of(write)).getFirst());
            } catch (StoreException _) {
                return Optional.empty();
            }
        }

        private void inquire(BatchId batch, Home asked) {
            if (dice.chance(0.1)) {
                end(WriteOutcome.unknown("no answer"), asked);
                return;
            }
            Server server = serverOf(world.has(Bug.INQUIRY_FOLLOWS_KEY) ? home : asked);
            call(server, () -> server.store.find(batch), () -> inquire(batch, asked), found -> {
                server.knownName = found.server();
                WriteOutcome outcome =
                        RULES.resolve(batch, 1, asRead(found, batch)).getFirst();
                if (attempts.after(outcome, asked).isUnknown()
                        && found.nowMillis() < RULES.keptUntil(batch, batch.storeMillis())) {
                    throw new Violation("an inquiry that comes in time ends the doubt", name + " got " + found);
                }
                end(outcome, asked);
            });
        }

        private Receipt.Found asRead(Receipt.Found found, BatchId batch) {
            return new Receipt.Found(
                    found.receipt(),
                    world.has(Bug.FORGOTTEN_RECEIPT_TAKEN_FOR_NONE) ? batch.storeMillis() : found.nowMillis(),
                    world.has(Bug.RESTORED_STORE_CLEARS_WRITE) || world.has(Bug.INQUIRY_FOLLOWS_KEY)
                            ? batch.server()
                            : found.server());
        }

        private <R> void call(Server server, Supplier<R> service, Runnable timedOut, Consumer<R> then) {
            int call = ++calls;
            onTimeout = timedOut;
            server.requests.add(() -> {
                R answer = service.get();
                answers.add(() -> {
                    if (call == calls) {
                        then.accept(answer);
                    }
                });
            });
        }

        private void end(WriteOutcome outcome, Home asked) {
            world.log(() -> name + " has ended at " + asked + " as " + outcome);
            calls++;
            attempts = attempts.after(outcome, asked);
            if (outcome instanceof WriteOutcome.Accepted) {
                waiting.remove(this);
            } else {
                attempt();
            }
        }

        private void giveUp() {
            waiting.remove(this);
            if (attempts.reported(Routing.Reason.OVERLOADED) != Routing.Reason.UNKNOWN) {
                reportedAsNotDone.add(name);
            }
        }
    }
}
