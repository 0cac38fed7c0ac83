package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OperationId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What is true of one item, seen from outside: its one line of versions, its homes, the attempts that were decided. Mutable;
 * belongs to one thread.
 */
final class Truth {

    final ItemId item;
    /** Epochs of the attempts that were aborted. */
    final Set<Long> aborted = new HashSet<>();
    /** Homes that the customer was given before the item existed. */
    final Set<Home> assigned = new HashSet<>();
    /** All homes that the customer was given. A client may try them, and their stores must refuse an item that lives elsewhere. */
    final List<Home> ofCustomer = new ArrayList<>();

    /** Acknowledged purchases, if the item is of a table group. */
    final Set<Long> orders = new TreeSet<>();

    /** The writes whose clients have got a definite answer. */
    final Set<OperationId> answered = new HashSet<>();

    private final List<Version> versions = new ArrayList<>();
    private final Map<OperationId, Integer> byOperation = new HashMap<>();
    private final TreeMap<Long, Home> homes = new TreeMap<>();
    private ItemVersion acknowledged = new ItemVersion(0, 0);

    /** One write that took effect. */
    record Version(OperationId operation, ItemContent content, Mutation.Reply reply, long epoch, long atMicros) {}

    Truth(ItemId item, Home first) {
        this.item = item;
        commit(first);
    }

    /** How many writes took effect, and so the version that the home has to have. */
    int version() {
        return versions.size();
    }

    /** @param number from 1 */
    Version version(long number) {
        return versions.get((int) number - 1);
    }

    ItemContent content() {
        return contentAt(versions.size());
    }

    ItemContent contentAt(long number) {
        return number == 0 ? ItemContent.ABSENT : version(number).content();
    }

    /** The version that this operation made; 0 if it made none. */
    int versionOf(OperationId operation) {
        return byOperation.getOrDefault(operation, 0);
    }

    void append(Version version) {
        versions.add(version);
        byOperation.put(version.operation(), versions.size());
    }

    /** Whether any client may carry this epoch: it was committed. */
    boolean isKnown(long epoch) {
        return homes.containsKey(epoch) || ofCustomer.stream().anyMatch(home -> home.epoch() == epoch);
    }

    Home latest() {
        return homes.lastEntry().getValue();
    }

    /** Every home that the item ever had, the latest last. */
    List<Home> homes() {
        return List.copyOf(homes.values());
    }

    List<Home> homesToTry() {
        return Stream.concat(homes.values().stream(), ofCustomer.stream()).toList();
    }

    void commit(Home home) {
        homes.put(home.epoch(), home);
    }

    /** The highest state that any strict operation has answered to its client. */
    ItemVersion acknowledged() {
        return acknowledged;
    }

    void acknowledge(ItemVersion stamp) {
        acknowledged = acknowledged.isBelow(stamp) ? stamp : acknowledged;
    }
}
