package io.foreshard.core.migration;

import io.foreshard.core.ItemId;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import java.util.List;
import java.util.Optional;

/** What happens to a migration: the answer to its pending effect, the time, or an operator's request. */
public sealed interface Signal {

    Kind kind();

    /** The kinds of signals, in the transition table. */
    enum Kind {
        PERSISTED,
        REMOVED,
        SEEN,
        DECLINED,
        READ,
        KEYS_READ,
        KEYS_WRITTEN,
        LISTED,
        EXECUTED,
        REJECTED,
        FAILED,
        WOKEN,
        PROMOTED,
        ABORT,
        EVICT
    }

    /** An answer to an effect. One whose ticket is not the current one came too late and changes nothing. */
    sealed interface Answer extends Signal {
        long ticket();
    }

    /**
     * The compare-and-swap succeeded.
     *
     * @param target what the target answered to the command that was sent with a commit; absent without one or without an answer
     */
    record Persisted(long ticket, StoredRecord stored, Optional<CommandOutcome> target) implements Answer {

        public Persisted(long ticket, StoredRecord stored) {
            this(ticket, stored, Optional.empty());
        }

        /** Adds the answer to the final copy that was sent with the commit. A customer has no version. */
        public Persisted with(Signal ofTarget) {
            if (ofTarget instanceof KeysWritten written) {
                boolean isComplete = written.position().equals(KeyPosition.END);
                return new Persisted(ticket, stored, Optional.of(new CommandOutcome(isComplete, OwnerRecord.NONE, 0)));
            }
            return ofTarget instanceof Executed executed
                    ? new Persisted(ticket, stored, Optional.of(executed.outcome()))
                    : this;
        }

        @Override
        public Kind kind() {
            return Kind.PERSISTED;
        }
    }

    /** The record was removed by this very request. */
    record Removed(long ticket) implements Answer {
        @Override
        public Kind kind() {
            return Kind.REMOVED;
        }
    }

    /** The compare failed, or a read was asked for: this is what etcd holds, by a linearizable read. */
    record Seen(long ticket, Optional<StoredRecord> current) implements Answer {
        @Override
        public Kind kind() {
            return Kind.SEEN;
        }
    }

    /** The map does not allow it: it names another home or epoch than the attempt started from. */
    record Declined(long ticket, String why) implements Answer {
        @Override
        public Kind kind() {
            return Kind.DECLINED;
        }
    }

    /**
     * What the stores hold.
     *
     * @param target present if it was asked for
     * @param asOfMillis clock time before the source was read
     */
    record Read(long ticket, PartitionStore.Held source, Optional<PartitionStore.Held> target, long asOfMillis)
            implements Answer {
        @Override
        public Kind kind() {
            return Kind.READ;
        }
    }

    /** @param asOfMillis clock time before the source was read */
    record KeysRead(long ticket, KeyPage page, long asOfMillis) implements Answer {
        @Override
        public Kind kind() {
            return Kind.KEYS_READ;
        }
    }

    /** @param position that the target has reached, by this page or by others */
    record KeysWritten(long ticket, KeyPosition position) implements Answer {
        @Override
        public Kind kind() {
            return Kind.KEYS_WRITTEN;
        }
    }

    /** The keys that etcd was asked for. */
    record Listed(long ticket, List<ItemId> keys) implements Answer {
        @Override
        public Kind kind() {
            return Kind.LISTED;
        }
    }

    /** The store has executed the command, now or earlier. */
    record Executed(long ticket, CommandOutcome outcome) implements Answer {
        @Override
        public Kind kind() {
            return Kind.EXECUTED;
        }
    }

    /** The store refused, and nothing changed. */
    record Rejected(long ticket, CommandOutcome outcome) implements Answer {
        @Override
        public Kind kind() {
            return Kind.REJECTED;
        }
    }

    /**
     * The effect failed or got no answer: it may have happened or not, and the same may be asked again.
     *
     * @param lasting whether the store named a cause that only an operator can remove, so that asking again soon is of no use
     */
    record Failed(long ticket, String why, boolean lasting) implements Answer {

        /** A failure that may pass by itself. */
        public Failed(long ticket, String why) {
            this(ticket, why, /* lasting= */ false);
        }

        /** Returns a failure whose cause only an operator can remove. */
        public static Failed needingOperator(long ticket, String why) {
            return new Failed(ticket, why, /* lasting= */ true);
        }

        @Override
        public Kind kind() {
            return Kind.FAILED;
        }
    }

    /** The time that was asked for has come, or the source has changed. */
    record Woken() implements Signal {
        @Override
        public Kind kind() {
            return Kind.WOKEN;
        }
    }

    /** The demand is certain now: probation may end. */
    record Promoted() implements Signal {
        @Override
        public Kind kind() {
            return Kind.PROMOTED;
        }
    }

    /**
     * A request to abort it; without effect after the commit.
     *
     * @param overrules whether a move to another target takes the place of the shadow
     */
    record Abort(Cause cause, String why, boolean overrules) implements Signal {
        public Abort(String why, boolean overrules) {
            this(Cause.ABORT_REQUESTED, why, overrules);
        }

        public Abort(String why) {
            this(why, /* overrules= */ false);
        }

        @Override
        public Kind kind() {
            return Kind.ABORT;
        }
    }

    /** The source may not keep its copy any longer: the cooldown ends now. Without effect at any other time. */
    record Evict() implements Signal {
        @Override
        public Kind kind() {
            return Kind.EVICT;
        }
    }
}
