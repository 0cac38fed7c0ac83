package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.Key;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Recognizes the transactions in which cache libraries send many commands together, and which need not be atomic. Whoever sends anything else, such as a
 * transfer between two counters or a read of both, relies on that. Belongs to the connection's event loop.
 */
final class BatchPattern {

    static final String REFUSAL = "the keys of a transaction " + DraftCommands.ONE_CUSTOMER
            + "; beyond that, sidecar.multiAsBatch accepts only what cache libraries send: plain SETs with their expiries, or DELs, or EXISTS";

    /** What a command is for. */
    private enum Purpose {
        /** Laravel sends SETEX, django-redis sends SET, and Django sends MSET with an EXPIRE for each key. */
        STORE,
        /** django-redis and Keyv delete many keys like this. */
        DELETE,
        /** Keyv asks like this which keys exist. */
        LOOK_UP,
        OTHER
    }

    private final Set<Purpose> purposes = EnumSet.noneOf(Purpose.class);
    private final Set<Key> stored = new HashSet<>();

    void add(Command command, Plan plan) {
        if (plan instanceof Plan.Write write) {
            write.changes().forEach(change -> purposes.add(purposeOf(change)));
        } else if (!(plan instanceof Plan.Answer)) {
            purposes.add(command.name().equals("exists") ? Purpose.LOOK_UP : Purpose.OTHER);
        }
    }

    private Purpose purposeOf(WritePath.Change change) {
        Mutation mutation = change.mutation();
        if (mutation instanceof Mutation.Put put && isPlain(put)) {
            stored.add(change.key());
            return Purpose.STORE;
        }
        if (mutation instanceof Mutation.Expire expire && isPlain(expire) && stored.contains(change.key())) {
            return Purpose.STORE;
        }
        return mutation.equals(new Mutation.Delete(false)) ? Purpose.DELETE : Purpose.OTHER;
    }

    private static boolean isPlain(Mutation.Put put) {
        return put.condition() == Mutation.Condition.ALWAYS
                && !put.returnPrevious()
                && !(put.expiry() instanceof Mutation.Expiry.Keep);
    }

    private static boolean isPlain(Mutation.Expire expire) {
        return expire.condition() == Mutation.ExpiryCondition.ALWAYS && !expire.returnValue();
    }

    /** Returns whether all commands so far have the same purpose, and a cache library has it too. */
    boolean matches() {
        return purposes.size() == 1 && !purposes.contains(Purpose.OTHER);
    }

    boolean onlyReads() {
        return purposes.equals(Set.of(Purpose.LOOK_UP));
    }
}
