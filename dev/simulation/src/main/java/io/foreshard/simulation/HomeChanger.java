package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.homes.HomeChange;
import io.foreshard.core.homes.HomeEffect;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.homes.HomePhase;
import io.foreshard.core.homes.HomeProtocol;
import io.foreshard.core.homes.HomeSignal;
import io.foreshard.core.store.StoreException.Code;
import java.util.function.Consumer;

/**
 * Drives the real {@link HomeProtocol} for one customer, while clients write and items move. It stands for a sidecar that creates a customer, for one that obeys
 * a new policy, and for an executor that moves a customer. Several may work on one reservation, and each may stop or hesitate between any two steps. Mutable;
 * belongs to one thread.
 */
final class HomeChanger extends Actor {

    private static final long RETRY_MICROS = 100_000;
    private static final long MAX_HESITATION_MICROS = 4_000_000;

    private final ItemId item;
    private final HomeProtocol protocol;
    private final ModelHomeEffects effects;
    private final double stops;
    private final double hesitates;
    private HomeChange change;
    private Consumer<Home> settled = home -> {};

    /** @param item any item of the customer */
    HomeChanger(Cluster cluster, Node node, ItemId item, HomeGoal goal) {
        super(cluster, node);
        this.item = item;
        // Model customers have few items, so only a lower limit lets them take the path of large ones.
        this.protocol = dice.chance(0.5) ? HomeProtocol.DEFAULT : new HomeProtocol(0);
        this.effects = new ModelHomeEffects(cluster, item, goal);
        this.stops = dice.oneOf(0, 0, 0.05, 0.2);
        this.hesitates = dice.oneOf(0, 0.05, 0.2);
        this.change = HomeChange.begin(item.customerId(), goal);
    }

    void start() {
        perform();
    }

    /** @param then is called with the home that a first write should try */
    void start(Consumer<Home> then) {
        settled = then;
        perform();
    }

    private void perform() {
        // A message may arrive late or twice, when this process is in another phase.
        HomeChange asking = change;
        HomeEffect effect = asking.effect();
        String what = asking.phase() + " " + item.customerId();
        if (effect instanceof HomeEffect.AtStore atStore) {
            StoreServer server = effects.serverOf(asking, atStore);
            Network.Service<HomeSignal> service =
                    answer -> server.forCustomer(item, what, store -> effects.atStore(asking, store), answer);
            call(server.node, what, service, this::answered);
        } else {
            askEtcd(what, () -> effects.atEtcd(effect), this::answered);
        }
    }

    private void answered(HomeSignal signal) {
        change = protocol.step(change, signal);
        if (change.phase() == HomePhase.PINNING && !world.forgets) {
            // Where nothing is forgotten, the step would only spend events.
            change = protocol.step(change, new HomeSignal.Listed(((HomeEffect.Pin) change.effect()).items()));
        }
        if (change.hasEnded()) {
            change.home().ifPresent(settled);
            return;
        }
        world.log(() -> node.name + ": next for " + item.customerId() + " is " + change.effect());
        boolean turmoil = world.profile().isTurmoil();
        if (turmoil && dice.chance(chanceToHesitate())) {
            afterBetween(0, MAX_HESITATION_MICROS, this::perform);
        } else if (!turmoil || !dice.chance(stops)) {
            perform();
        }
    }

    /** The rarest race needs one process that lists the items late, while the next handover has opened its home and has not published it. */
    private double chanceToHesitate() {
        if (!world.hasSlowHandovers) {
            return hesitates;
        }
        return switch (change.phase()) {
            case LISTING -> 0.4;
            case PUBLISHING -> 0.7;
            default -> 0;
        };
    }

    /** The change is dropped, as in the real driver, and another one completes what it has left. */
    @Override
    void onNoAnswer(Node to, String what, Code code) {
        change.home().ifPresent(settled);
        after(RETRY_MICROS, () -> new HomeChanger(cluster, node, item, new HomeGoal.Completion()).start());
    }
}
