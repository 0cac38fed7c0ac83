package io.foreshard.sidecar.routing;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Wakes the receivers of a batch's answers once, after the last answer. An event loop that is woken by the first takes the core, and then makes a system call
 * for every few replies. Thread-safe.
 */
public final class AnswerBatch {

    private static final ScopedValue<Set<Executor>> DUE = ScopedValue.newInstance();

    private AnswerBatch() {}

    /** @param answering must not block */
    static void run(Runnable answering) {
        Set<Executor> due = new HashSet<>();
        try {
            ScopedValue.where(DUE, due).run(answering);
        } finally {
            due.forEach(receiver -> receiver.execute(() -> {}));
        }
    }

    /** Returns whether the receiver will be woken shortly, so that the caller can queue its task without that. */
    public static boolean wakesLater(Executor receiver) {
        if (DUE.isBound()) {
            DUE.get().add(receiver);
        }
        return DUE.isBound();
    }
}
