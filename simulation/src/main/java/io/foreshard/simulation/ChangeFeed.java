package io.foreshard.simulation;

import io.foreshard.core.store.ChangeLogPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The published change log of one store: a topic that grows, and the publisher that fills it, which may begin again at an
 * earlier position. Mutable; belongs to one thread.
 */
final class ChangeFeed extends Actor {

    private static final long PERIOD_MICROS = 150_000;
    private static final long TIMEOUT_MICROS = 300_000;
    private static final int PAGE = 100;

    final StoreServer store;
    final List<Message> topic = new ArrayList<>();
    private long position;
    private long durablePosition;

    /**
     * One record of the topic.
     *
     * @param change absent for a heartbeat
     * @param watermark for a heartbeat: everything up to this clock time of the store is above it in the topic
     */
    record Message(Optional<ChangeLogPage.Entry> change, long watermark) {}

    ChangeFeed(Cluster cluster, StoreServer store) {
        super(cluster, new Node("publisher of " + store.id(), 0), TIMEOUT_MICROS);
        this.store = store;
    }

    void start() {
        afterBetween(0, PERIOD_MICROS, this::publish);
    }

    private void publish() {
        after(PERIOD_MICROS, this::publish);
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
        page.entries().forEach(entry -> topic.add(new Message(Optional.of(entry), 0)));
        durablePosition = position;
        position = page.nextSequence();
        if (!page.full()) {
            topic.add(new Message(Optional.empty(), page.asOfMillis()));
        }
    }
}
