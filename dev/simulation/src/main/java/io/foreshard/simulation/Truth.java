package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.Mutation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    final Set<WriteId> answered = new HashSet<>();

    /** The states from which transactions have computed their writes. */
    final Map<WriteId, ItemVersion> computedFrom = new HashMap<>();

    private final List<Version> versions = new ArrayList<>();
    private final Map<WriteId, Version> byOperation = new HashMap<>();
    private final TreeMap<Long, Home> homes = new TreeMap<>();
    /** How many writes had been made when a store first answered a state. */
    private final Map<ItemVersion, Integer> positions = new HashMap<>();

    /** The epochs that a retirement has taken away. States are not ordered by their epochs after that. */
    private final List<Home> retiredHomes = new ArrayList<>();

    private ItemVersion acknowledged = new ItemVersion(0, 0);

    /** How many of the versions precede the item's present record. The others were forgotten. */
    private int forgotten;

    /** One write that took effect. */
    record Version(
            long number, WriteId operation, ItemContent content, Mutation.Reply reply, long epoch, long atMicros) {

        ItemVersion itemVersion() {
            return new ItemVersion(epoch, number);
        }
    }

    Truth(ItemId item, Home first) {
        this.item = item;
        commit(first);
        noteRead(acknowledged);
    }

    /** The version that the home has to hold; 0 if the item was never written, or is forgotten. */
    long version() {
        return versions.size() > forgotten ? versions.getLast().number() : 0;
    }

    Optional<Version> latestWrite() {
        return versions.isEmpty() ? Optional.empty() : Optional.of(versions.getLast());
    }

    ItemContent content() {
        return latestWrite().map(Version::content).orElse(ItemContent.ABSENT);
    }

    ItemContent contentAt(ItemVersion itemVersion) {
        int writes = writesUpTo(itemVersion);
        return writes == 0 ? ItemContent.ABSENT : versions.get(writes - 1).content();
    }

    /** Returns the write that has replaced this state. */
    Optional<Version> after(ItemVersion itemVersion) {
        int writes = writesUpTo(itemVersion);
        return writes < versions.size() ? Optional.of(versions.get(writes)) : Optional.empty();
    }

    /** A move raises the epoch and keeps the version. An item without a record is newer than all writes at earlier homes, whatever their versions. */
    private int writesUpTo(ItemVersion itemVersion) {
        if (!retiredHomes.isEmpty() && positions.containsKey(itemVersion)) {
            return positions.get(itemVersion);
        }
        boolean hasRecord = ForgettingRules.hasRecord(itemVersion.version());
        int writes = versions.size();
        while (writes > 0) {
            Version write = versions.get(writes - 1);
            boolean isLast = hasRecord
                    ? write.number() == itemVersion.version() && write.epoch() <= itemVersion.epoch()
                    : !itemVersion.isBelow(write.itemVersion());
            if (isLast) {
                break;
            }
            writes--;
        }
        return writes;
    }

    boolean isBelow(ItemVersion one, ItemVersion other) {
        return retiredHomes.isEmpty() ? one.isBelow(other) : writesUpTo(one) < writesUpTo(other);
    }

    void noteRead(ItemVersion itemVersion) {
        positions.putIfAbsent(itemVersion, versions.size());
    }

    /** Returns how many writes, in all lives of the item, had been made when a store first answered this state. */
    int writesBefore(ItemVersion answered) {
        return Objects.requireNonNull(positions.get(answered));
    }

    boolean isLatest(ItemVersion answered) {
        return writesBefore(answered) == versions.size();
    }

    /** Returns the write of this operation, if it has taken effect. */
    Optional<Version> madeBy(WriteId operation) {
        return Optional.ofNullable(byOperation.get(operation));
    }

    void append(Version version) {
        versions.add(version);
        byOperation.put(version.operation(), version);
    }

    void forget() {
        forgotten = versions.size();
    }

    /** Returns a number that changes whenever a record of the item is forgotten. */
    int life() {
        return forgotten;
    }

    /** Whether any client may carry this epoch: it was committed. */
    boolean isKnown(long epoch) {
        return homes.containsKey(epoch)
                || Stream.concat(ofCustomer.stream(), retiredHomes.stream()).anyMatch(home -> home.epoch() == epoch);
    }

    Home latest() {
        return homes.lastEntry().getValue();
    }

    /** Every home that the item ever had, the latest last. */
    List<Home> homes() {
        return List.copyOf(homes.values());
    }

    List<Home> homesToTry() {
        return Stream.of(homes.values(), ofCustomer, retiredHomes)
                .flatMap(Collection::stream)
                .toList();
    }

    void commit(Home home) {
        homes.put(home.epoch(), home);
    }

    /** An entry of the map is gone, so an earlier home counts again. */
    void fallBackTo(Home inherited) {
        Map<Long, Home> later = homes.tailMap(inherited.epoch(), false);
        retiredHomes.addAll(later.values());
        later.clear();
        commit(inherited);
    }

    /** The highest state that any strict operation has answered to its client. */
    ItemVersion acknowledged() {
        return acknowledged;
    }

    void acknowledge(ItemVersion itemVersion) {
        acknowledged = isBelow(acknowledged, itemVersion) ? itemVersion : acknowledged;
    }
}
