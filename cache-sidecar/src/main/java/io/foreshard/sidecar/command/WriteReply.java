package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Makes one reply of what the homes have answered to the changes of one command. Keys are written independently, so the error of one key is the command's only
 * if no other key was written. Otherwise the reply is {@code UNKNOWN}, because a client takes any other error to mean that nothing happened.
 */
public final class WriteReply {

    private static final String UNKNOWN = "UNKNOWN";

    private WriteReply() {}

    /** @param changes in the order of the plan's, and all complete */
    public static Reply of(Plan.Write plan, List<CompletableFuture<Mutation.Reply>> changes) {
        List<Mutation.Reply> answers = new ArrayList<>(changes.size());
        List<Reply.Failure> failures = new ArrayList<>(0);
        for (CompletableFuture<Mutation.Reply> change : changes) {
            try {
                answers.add(change.join());
            } catch (CompletionException e) {
                failures.add(Replies.failedWrite(e));
            }
        }
        return failures.isEmpty() ? plan.answer().of(answers) : failed(gravest(failures), answers);
    }

    /** An unknown outcome weighs most, and then an error that holds back later writes, and then one that promises nothing. */
    private static Reply.Failure gravest(List<Reply.Failure> failures) {
        return failures.stream()
                .max(Comparator.comparing(WriteReply::isUnknown)
                        .thenComparing(Reply.Failure::isInDoubt)
                        .thenComparing(failure -> !failure.isNotDone()))
                .orElseThrow();
    }

    /** Returns the error of a command of which one change has failed, given the answers to its other changes. */
    static Reply.Failure failed(Reply.Failure failure, List<Mutation.Reply> answers) {
        if (isUnknown(failure) || answers.stream().noneMatch(Mutation.Reply.Done.class::isInstance)) {
            return failure;
        }
        // The other code and its advice are left out, because some programs search the whole text for them.
        String cause = failure.withCode("").text().replace("; try again", "").strip();
        return new Reply.Failure(UNKNOWN + " which keys were written: some were, but " + cause, failure.isInDoubt());
    }

    private static boolean isUnknown(Reply.Failure failure) {
        return failure.code().equals(UNKNOWN);
    }
}
