package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.prefetch.StandingRule;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps the index of a region's standing copies in its Redis, so that it outlives every sidecar. {@link CachedCopies} names its keys. Thread-safe. Methods that
 * throw {@link IOException} block, and must not be called on an event loop.
 */
public final class StandingIndex {

    /** The field of the progress that every batch compares and replaces. */
    private static final String TURN = "turn";

    /** An item that was taken and never settled is due again after this time. */
    private static final long AGAIN_MILLIS = 5_000;

    private final RegionalRedis redis;
    private final StandingRule rule;
    private final Predicate<ItemId> wanted;
    private final InstantSource clock;
    private final LocalUses localUses;
    private volatile boolean hasDue;

    /** An entry of a change log; {@code isFar} says whether it comes from a partition in another region. */
    public record Change(Key key, ItemVersion itemVersion, boolean closing, boolean isFar) {}

    /** An item that has changed since its copy was fetched. */
    public record Due(Key key, long bytes, int unreadRefreshes, long lastUseMillis) {}

    /** The items that are due, with the size of the whole index and its number of distant items. */
    public record Page(List<Due> due, long bytes, long copies) {}

    /** What has become of an item that was due. */
    public enum Outcome {
        FETCHED,
        /** A client's read has filled the cache first. */
        PRESENT,
        /** It lives in this region now. */
        NEARBY,
        /** It was fetched too often without being read. */
        DECLINED,
        /** It is tried again later. */
        FAILED,
        /** It has ended, or may not be here, and leaves the index. */
        UNWANTED
    }

    /** The outcome of an item, with the copy that was fetched for it and the token of its fill. */
    public record Settled(Key key, Outcome outcome, RegionalCache.Found fetched) {
        public Settled(Key key, Outcome outcome) {
            this(key, outcome, RegionalCache.Found.NOTHING);
        }
    }

    /** @param wanted whether policies, key rules and the control group allow a standing copy */
    StandingIndex(RegionalRedis redis, StandingRule rule, Predicate<ItemId> wanted, InstantSource clock) {
        this.redis = redis;
        this.rule = rule;
        this.wanted = wanted;
        this.clock = clock;
        this.localUses = new LocalUses(rule.lifetime());
    }

    public StandingRule rule() {
        return rule;
    }

    public boolean wants(Key key) {
        return wanted.test(key.item());
    }

    LocalUses localUses() {
        return localUses;
    }

    /** Notes the local uses that have gathered, with the same few commands for any number. After a failure, their next uses are noted again. */
    void noteLocalUses() throws IOException {
        List<Key> keys = localUses.takeUnsent().stream().filter(this::wants).toList();
        try {
            if (!keys.isEmpty()) {
                var _ = redis.call(command("note", keys, List.of()));
            }
        } catch (IOException e) {
            keys.forEach(localUses::remove);
            throw e;
        }
    }

    /** Returns whether an item was due, or about to be, at the latest {@link #follow} or {@link #take}. */
    public boolean hasDue() {
        return hasDue;
    }

    void use(List<RegionalCache.Use> uses) throws IOException {
        List<Key> keys = uses.stream().map(RegionalCache.Use::key).toList();
        Stream<String> flags = uses.stream().map(use -> flag(use.isRead()));
        var _ = redis.call(command("use", keys, flags.toList()));
    }

    /** Returns the command for {@link RegionalCache#confirm}, which answers the key's value. */
    List<byte[]> confirming(ItemCopy copy, ChangePartitioner partitioner, long keepUntilMillis) {
        int stream = partitioner.of(copy.key().item().customerId());
        return command(
                "confirm",
                List.of(copy.key()),
                List.of(
                        text(CacheEntryCodec.itemVersion(copy.itemVersion())),
                        InvalidationProgress.log(copy.home().partition(), stream),
                        stream,
                        partitioner.count(),
                        wants(copy.key()) ? keepUntilMillis : 0));
    }

    /** Returns the command for {@link RegionalCache#recall}, which answers the key's value. */
    List<byte[]> recalling(Key key) {
        return command(
                "recall",
                List.of(key),
                List.of(ChangePartitioner.hashOf(key.item().customerId().getBytes(UTF_8))));
    }

    /** Returns the command which records that invalidations were lost until then. A copy is recalled only if it is known to have been current later. */
    List<byte[]> missing(long untilMillis) {
        return command("miss", List.of(), List.of(untilMillis));
    }

    /** Returns how far the change logs have been applied to this Redis. */
    public InvalidationProgress progress() throws IOException {
        List<byte[]> reply = redis.call(PipelinedRedisConnection.words("HGETALL", CachedCopies.PROGRESS));
        Map<String, String> fields = new HashMap<>();
        Lists.partition(reply, 2).forEach(pair -> fields.put(text(pair.get(0)), text(pair.get(1))));
        return new InvalidationProgress(fields);
    }

    /**
     * Drops the copies that have changed, makes their items due, and stores the progress, all in one step.
     *
     * @return false, and nothing has happened, if Redis holds another progress than this one began from: it has gone back, or has another keeper
     */
    public boolean follow(List<Change> changes, InvalidationProgress progress) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of(progress.get(TURN).orElse(""), text(RedisRegionalCache.MARKER_MILLIS)));
        for (Change change : changes) {
            arguments.addAll(List.of(
                    text(CacheEntryCodec.itemVersion(change.itemVersion())),
                    flag(change.closing()),
                    flag(change.isFar())));
        }
        progress.set(TURN, UUID.randomUUID().toString());
        progress.takeUnsaved().forEach((field, value) -> arguments.addAll(List.of(field, value)));
        List<Key> keys = changes.stream().map(Change::key).toList();
        List<byte[]> reply = redis.call(command("follow", keys, arguments));
        hasDue = number(reply.get(1)) > 0;
        return number(reply.get(0)) == 1;
    }

    /** Takes items that are due, the longest waiting first, and trims the index. */
    public Page take(int limit) throws IOException {
        List<byte[]> reply = redis.call(command("take", List.of(), List.of(limit, clock.millis() + AGAIN_MILLIS)));
        hasDue = number(reply.get(2)) > 0;
        List<Due> due = Lists.partition(reply.subList(3, reply.size()), 4).stream()
                .map(one -> new Due(
                        RegionalRedis.key(one.get(0)),
                        number(one.get(1)),
                        (int) number(one.get(2)),
                        number(one.get(3))))
                .toList();
        return new Page(due, number(reply.get(0)), number(reply.get(1)));
    }

    /** Stores the fetched copies and the outcomes. Such a copy has no time to live, so that its first read confirms it and thereby counts as a use. */
    public void settle(List<Settled> all) throws IOException {
        List<Object> arguments = new ArrayList<>(List.of(clock.millis() + StandingRule.MERGE_MILLIS));
        for (Settled one : all) {
            ItemCopy copy = one.fetched().copy();
            if (copy != null && !copy.isUntracked() && wants(one.key())) {
                byte[] value =
                        CacheEntryCodec.encode(copy.keptUntil(0), one.fetched().token());
                var _ = redis.call(RegionalScript.FILL.command(
                        List.of(RegionalRedis.name(one.key())), List.of(value, RedisRegionalCache.MARKER_MILLIS)));
            }
            arguments.add(one.outcome());
        }
        var _ = redis.call(command("settle", all.stream().map(Settled::key).toList(), arguments));
    }

    private List<byte[]> command(String operation, List<Key> items, List<?> arguments) {
        List<byte[]> keys = new ArrayList<>();
        CachedCopies.INDEX.forEach(name -> keys.add(name.getBytes(UTF_8)));
        items.forEach(item -> keys.add(RegionalRedis.name(item)));
        Stream<Object> common =
                Stream.of(operation, clock.millis(), rule.lifetime().toMillis(), rule.memoryBytes());
        return RegionalScript.STANDING.command(
                keys,
                Stream.concat(common, arguments.stream())
                        .map(word -> word.toString().getBytes(UTF_8))
                        .toList());
    }

    private static String flag(boolean value) {
        return value ? "1" : "0";
    }

    private static String text(byte[] value) {
        return new String(value, UTF_8);
    }

    private static long number(byte[] value) {
        return Long.parseLong(text(value));
    }
}
