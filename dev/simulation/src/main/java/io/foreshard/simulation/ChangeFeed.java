package io.foreshard.simulation;

import io.foreshard.core.store.ChangeLogPage;
import java.util.ArrayList;
import java.util.List;

/**
 * The published change log of one store: a topic that grows, and the publisher that fills it, which may begin again at an
 * earlier position. Mutable; belongs to one thread.
 */
final class ChangeFeed extends Actor {

    private static final long PERIOD_MICROS = 150_000;
    private static final long TIMEOUT_MICROS = 300_000;
    private static final int PAGE = 100;
    private static final double STALL_CHANCE = 0.04;
    private static final long MAX_STALL_MICROS = 6_000_000;

    final StoreServer store;

    /** A page that is not full is a heartbeat too: everything up to its time is in the topic by then. */
    final List<ChangeLogPage> topic = new ArrayList<>();

    private long position;
    private long durablePosition;

    ChangeFeed(Cluster cluster, StoreServer store) {
        super(cluster, new Node("publisher of " + store.id(), 0), TIMEOUT_MICROS);
        this.store = store;
    }

    void start() {
        afterBetween(0, PERIOD_MICROS, this::publish);
    }

    private void publish() {
        // Only while the next home's log is late does it show whether a forgotten key's former home still vouches.
        boolean stalls = world.forgets && world.profile().isTurmoil() && dice.chance(STALL_CHANCE);
        after(stalls ? dice.between(0, MAX_STALL_MICROS) : PERIOD_MICROS, this::publish);
        if (dice.chance(world.profile().crash())) {
            position = durablePosition;
        }
        long from = position;
        // Without an answer it is asked again at the next turn.
        ask(store.node, "changes", () -> store.store.changesSince(from, PAGE), page -> append(from, page));
    }

    /** One page after the other: an answer that another one overtook is dropped. */
    private void append(long from, ChangeLogPage page) {
        if (from != position) {
            return;
        }
        topic.add(page);
        durablePosition = position;
        position = page.nextSequence();
    }
}
