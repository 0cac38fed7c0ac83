package io.foreshard.core.access;

import io.foreshard.core.Home;
import io.foreshard.core.store.WriteOutcome;
import java.util.Optional;

/**
 * What the earlier attempts of one write mean for its next attempt and for its client's answer. An attempt has ended when its store has answered it or an
 * inquiry about it, or when its sender has stopped asking. This holds only if the caller sees every attempt, so no layer below it may repeat a write.
 *
 * @param isUnknown whether an attempt may have been applied, or may still be on its way. No further one is made then
 * @param onlyAt the home that has answered {@link WriteOutcome.Missing}. While it has the item under the same epoch, the write cannot be anywhere else
 */
public record WriteAttempts(boolean isUnknown, Optional<Home> onlyAt) {
    /** The write has not happened, and no attempt so far will make it happen. */
    public static final WriteAttempts WITHOUT_EFFECT = new WriteAttempts(false, Optional.empty());

    /** Returns the state after an attempt at this home has ended. */
    public WriteAttempts after(WriteOutcome outcome, Home home) {
        boolean isUnanswered = outcome instanceof WriteOutcome.Failed failed
                && failed.failure().code().mayHaveHappened();
        return new WriteAttempts(
                isUnknown || isUnanswered, outcome instanceof WriteOutcome.Missing ? Optional.of(home) : onlyAt);
    }

    public boolean mayGoTo(Home home) {
        return !isUnknown && onlyAt.map(home::equals).orElse(true);
    }

    public boolean isInDoubt() {
        return isUnknown || onlyAt.isPresent();
    }

    /** Returns what the client learns when the write is given up for this reason. Every reason but UNKNOWN promises that nothing has happened. */
    public Routing.Reason reported(Routing.Reason reason) {
        return isInDoubt() ? Routing.Reason.UNKNOWN : reason;
    }
}
