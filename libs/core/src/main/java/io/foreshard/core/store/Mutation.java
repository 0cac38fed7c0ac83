package io.foreshard.core.store;

import io.foreshard.core.access.ItemVersion;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One atomic change of one item, done at its home. Every mutation reads what is there, checks, and writes at most one new
 * version; one that takes no effect (its condition is not met, it failed, there is nothing to change) makes no version and no
 * entry in the change log. Points in time are in milliseconds
 * since the epoch, by the clock of the store. An item past its expiry counts as absent.
 */
public sealed interface Mutation {

    Kind kind();

    /** Returns whether it makes an item that does not exist. */
    default boolean creates() {
        return switch (kind()) {
            case PUT -> ((Put) this).condition() != Condition.IF_PRESENT;
            case ADD, APPEND, HASH_ADD -> true;
            case PATCH -> !((Patch) this).put().isEmpty();
            case DELETE, EXPIRE -> false;
            case IF_VERSION ->
                ((IfVersion) this).presence() != Condition.IF_PRESENT
                        && ((IfVersion) this).change().creates();
        };
    }

    enum Kind {
        PUT,
        DELETE,
        ADD,
        APPEND,
        EXPIRE,
        PATCH,
        HASH_ADD,
        IF_VERSION
    }

    /** When a {@link Put} or a conditional write takes effect. */
    enum Condition {
        ALWAYS,
        IF_ABSENT,
        IF_PRESENT;

        boolean isMet(ItemContent current) {
            return this == ALWAYS || (this == IF_PRESENT) == current.value().isPresent();
        }
    }

    /** What becomes of the expiry. */
    sealed interface Expiry {
        record Never() implements Expiry {}

        /** As it was; none for a new item. */
        record Keep() implements Expiry {}

        /** At this time; a time that has passed deletes the item. */
        record At(long epochMillis) implements Expiry {}

        /**
         * This long after the store receives the write, by the store's clock: the caller's may be wrong.
         *
         * @param millis 1 to {@link #MAX_MILLIS}
         */
        record After(long millis) implements Expiry {

            /** No clock of the next thousands of years makes the sum overflow. */
            public static final long MAX_MILLIS = Long.MAX_VALUE - (1L << 50);

            public After {
                if (millis < 1 || millis > MAX_MILLIS) {
                    throw new IllegalArgumentException(
                            "a time to live of " + millis + " ms: expected 1 to " + MAX_MILLIS);
                }
            }
        }
    }

    /**
     * Sets a whole value: SET, SETEX, SETNX, one key of MSET.
     *
     * @param returnPrevious whether the reply is the string that was there (WRONG_TYPE, and no effect, if it was none);
     *     otherwise the reply is DONE or NOT_PERFORMED. It overwrites any type
     */
    record Put(ItemValue value, Expiry expiry, Condition condition, boolean returnPrevious) implements Mutation {
        @Override
        public Kind kind() {
            return Kind.PUT;
        }
    }

    /**
     * Makes the item absent: DEL, UNLINK, GETDEL. Leaves a tombstone that keeps the version.
     *
     * @param returnPrevious whether the reply is the string that was there (GETDEL); otherwise DONE, or NOT_PERFORMED if
     *     there was nothing
     */
    record Delete(boolean returnPrevious) implements Mutation {
        @Override
        public Kind kind() {
            return Kind.DELETE;
        }
    }

    /** Adds to a decimal 64-bit integer, absent counting as 0: INCR, DECR, INCRBY. Keeps the expiry. Replies the sum. */
    record Add(long delta) implements Mutation {
        @Override
        public Kind kind() {
            return Kind.ADD;
        }
    }

    /** Appends to a string, absent counting as empty. Keeps the expiry. Replies the new length in bytes. */
    record Append(Bytes suffix) implements Mutation {
        @Override
        public Kind kind() {
            return Kind.APPEND;
        }
    }

    /** When an {@link Expire} takes effect, by the expiry that the item has. One without expiry counts as the last to expire. */
    enum ExpiryCondition {
        ALWAYS,
        IF_NONE,
        IF_SET,
        IF_LATER,
        IF_EARLIER,
        IF_SET_AND_EARLIER;

        /** Returns whether an item with this expiry gets the new one. */
        boolean isMet(OptionalLong held, long next) {
            return switch (this) {
                case ALWAYS -> true;
                case IF_NONE -> held.isEmpty();
                case IF_SET -> held.isPresent();
                case IF_LATER -> held.isPresent() && next > held.getAsLong();
                case IF_EARLIER -> held.isEmpty() || next < held.getAsLong();
                case IF_SET_AND_EARLIER -> held.isPresent() && next < held.getAsLong();
            };
        }
    }

    /**
     * Changes the expiry only: EXPIRE, PERSIST, GETEX.
     *
     * @param returnValue whether the reply is the string held (GETEX); otherwise DONE, or NOT_PERFORMED if there was
     *     nothing to change
     * @param condition other than ALWAYS only for an expiry that is a time or a time to live
     */
    record Expire(Expiry expiry, boolean returnValue, ExpiryCondition condition) implements Mutation {
        public Expire {
            boolean isTime = expiry instanceof Expiry.At || expiry instanceof Expiry.After;
            if (condition != ExpiryCondition.ALWAYS && !isTime) {
                throw new IllegalArgumentException(condition + " for " + expiry + ": expected a time");
            }
        }

        public Expire(Expiry expiry, boolean returnValue) {
            this(expiry, returnValue, ExpiryCondition.ALWAYS);
        }

        @Override
        public Kind kind() {
            return Kind.EXPIRE;
        }
    }

    /** What a {@link Patch} does about elements that exist. */
    enum Overwrite {
        /** It makes a new version even if all values stay the same. */
        ALWAYS,
        IF_DIFFERENT,
        /** It puts its only element if that is new. */
        NEVER
    }

    /**
     * Puts and removes elements of a collection, and replies how many were new or were removed. It knows no rule of any type. One without elements fits a
     * value of every type, and with {@link Overwrite#ALWAYS} gives it a new version and the expiry.
     *
     * @param put they are sorted by name here
     * @param removed none of which is put
     * @param expiry counts only if the patch has an effect
     */
    record Patch(ItemValue.Type type, Elements put, Set<Bytes> removed, Overwrite overwrite, Expiry expiry)
            implements Mutation {

        public static final Patch NOTHING = remove(ItemValue.Type.HASH, Set.of());

        public Patch {
            put = put.sortedByName();
            removed = Set.copyOf(removed);
            if (overwrite == Overwrite.NEVER && (put.size() != 1 || !removed.isEmpty())) {
                throw new IllegalArgumentException(put.size() + " elements to put if they are new: expected one");
            }
        }

        public static Patch put(ItemValue.Type type, Elements elements, Overwrite overwrite) {
            return new Patch(type, elements, Set.of(), overwrite, new Expiry.Keep());
        }

        public static Patch remove(ItemValue.Type type, Set<Bytes> names) {
            return new Patch(type, Elements.NONE, names, Overwrite.IF_DIFFERENT, new Expiry.Keep());
        }

        public static Patch setFields(Map<Bytes, Bytes> fields, boolean onlyIfAbsent) {
            return put(ItemValue.Type.HASH, Elements.of(fields), onlyIfAbsent ? Overwrite.NEVER : Overwrite.ALWAYS);
        }

        public static Patch setExpiry(Expiry expiry) {
            return new Patch(ItemValue.Type.HASH, Elements.NONE, Set.of(), Overwrite.ALWAYS, expiry);
        }

        public boolean hasElements() {
            return !put.isEmpty() || !removed.isEmpty();
        }

        @Override
        public Kind kind() {
            return Kind.PATCH;
        }
    }

    /** Adds to an integer field of a hash, absent counting as 0; replies the sum. */
    record HashAdd(Bytes field, long delta) implements Mutation {
        @Override
        public Kind kind() {
            return Kind.HASH_ADD;
        }
    }

    /**
     * The conditional write: changes the item only if it is still as it was read, and replies NOT_PERFORMED otherwise. Scripts and transactions are built on it.
     *
     * @param read the epoch and the version of the caller's read
     * @param presence whether the item had a value, which expires without a new version
     * @param change a {@link Put}, a {@link Delete} or a {@link Patch}
     */
    record IfVersion(ItemVersion read, Condition presence, KeyReservation.Request reservation, Mutation change)
            implements Mutation {

        private static final long NO_ITEMS_VERSION = Long.MAX_VALUE;

        public IfVersion {
            if (!(change instanceof Put || change instanceof Delete || change instanceof Patch)) {
                throw new IllegalArgumentException(change.kind() + " under a condition: expected PUT, DELETE or PATCH");
            }
        }

        public IfVersion(ItemVersion read, Mutation change) {
            this(read, Condition.ALWAYS, KeyReservation.Request.NONE, change);
        }

        IfVersion with(Mutation other) {
            return new IfVersion(read, presence, reservation, other);
        }

        /** Returns the version that a store compares. */
        public long version() {
            return read.version();
        }

        /**
         * Returns what a home gets that is asked under this epoch. Under another one than that of the read, the same version may belong to another life of the
         * key, so the write asks for a version that no item has.
         */
        IfVersion under(long epoch) {
            return epoch == read.epoch()
                    ? this
                    : new IfVersion(new ItemVersion(epoch, NO_ITEMS_VERSION), presence, reservation, change);
        }

        @Override
        public Kind kind() {
            return Kind.IF_VERSION;
        }
    }

    /** What a mutation answers. A receipt keeps it, within the bounds of {@link RememberedReplies}. */
    sealed interface Reply {
        /** It took effect and returns no value. */
        record Done() implements Reply {}

        /** Its condition was not met, or there was nothing to change. */
        record NotPerformed() implements Reply {}

        record Amount(long value) implements Reply {}

        /** The string asked for, absent if there was none. */
        record Text(Optional<Bytes> value) implements Reply {}

        /** It could not take effect, and did not. */
        record Failed(Failure failure) implements Reply {}
    }

    /** Why a mutation could not take effect. */
    enum Failure {
        WRONG_TYPE,
        NOT_AN_INTEGER,
        OVERFLOW,
        TOO_LARGE,
        /** The store still serves release 0.6, which would take a list, a set or a sorted set for a string. */
        NOT_UPGRADED
    }
}
