package io.foreshard.core.migration;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Records, copies and answers for tests. */
final class MigrationSamples {

    static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
    static final PartitionId SOURCE = new PartitionId("eu-west-1");
    static final PartitionId TARGET = new PartitionId("us-east-1");
    static final ItemId ITEM = ItemId.parse("anna:cart");
    static final long SOURCE_EPOCH = 5;
    static final long EPOCH = 77;
    static final MigrationLimits LIMITS = new MigrationLimits(
            Duration.ofSeconds(10), Duration.ofSeconds(5), Duration.ofMillis(500), 2, 2, 0, Duration.ofSeconds(1), 3);

    /** As {@link #LIMITS}, but no copy is compared before the freeze of a certain move. */
    static final MigrationLimits SMALL_COPIES = new MigrationLimits(
            LIMITS.attemptTimeout(),
            LIMITS.cooldown(),
            LIMITS.shadowInterval(),
            2,
            2,
            Long.MAX_VALUE,
            LIMITS.maxFreeze(),
            3);

    private MigrationSamples() {}

    static MigrationRecord record(Verdict verdict) {
        return record(verdict, Optional.empty(), Origin.UNKNOWN);
    }

    static MigrationRecord record(Verdict verdict, Optional<String> group, Origin origin) {
        return new MigrationRecord(
                "m-1",
                ITEM,
                new Home(SOURCE, SOURCE_EPOCH),
                TARGET,
                MigrationState.REGISTERED,
                1,
                "executor-1",
                0,
                verdict,
                START,
                START.plusSeconds(60),
                Optional.empty(),
                START,
                Cause.REQUESTED.name(),
                group,
                Optional.empty(),
                origin);
    }

    static StoredRecord stored(MigrationRecord record, long revision) {
        return new StoredRecord(record, EPOCH, revision);
    }

    static ItemSnapshot copy(long version) {
        return new ItemSnapshot(
                Optional.of(new ItemValue.StringValue(Bytes.utf8("value " + version))), version, OptionalLong.empty());
    }

    static ItemSnapshot tombstone(long version) {
        return new ItemSnapshot(Optional.empty(), version, OptionalLong.empty());
    }

    static Held held(Role role, Optional<ItemSnapshot> copy, long shadowReads) {
        return held(role, SOURCE_EPOCH, copy, shadowReads);
    }

    static Held held(Role role, long epoch, Optional<ItemSnapshot> copy, long shadowReads) {
        return new Held(owner(role, epoch), owner(role, epoch), copy, shadowReads);
    }

    static OwnerRecord owner(Role role, long epoch) {
        return new OwnerRecord(role, epoch, Fence.NONE, false, false, Optional.empty());
    }

    /** As a freeze answers. */
    static CommandOutcome frozen(long version, Optional<ItemSnapshot> copy) {
        return new CommandOutcome(true, owner(Role.FROZEN, SOURCE_EPOCH), version, copy);
    }

    /** As a store refuses that has obeyed an attempt of this epoch. */
    static CommandOutcome refusal(long epoch) {
        return new CommandOutcome(
                false, new OwnerRecord(Role.OWNER, epoch, new Fence(epoch, 1), false, false, Optional.empty()), 0);
    }

    static CommandOutcome outcome(boolean done, long version) {
        return new CommandOutcome(done, owner(Role.OWNER, SOURCE_EPOCH), version);
    }
}
