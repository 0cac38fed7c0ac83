package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A transaction in which a cache library stores or deletes values of many customers, see {@link BatchPattern}. The changes of each key are atomic together, so no
 * value is left without the expiry that follows it. Different keys are written independently, and each command gets the {@link WriteReply} of its own keys.
 */
record Batch(List<Plan> plans) {

    Batch {
        plans = List.copyOf(plans);
    }

    /** One change and the home's answer to it. */
    private record Step(Mutation mutation, CompletableFuture<Mutation.Reply> reply) {}

    CompletableFuture<Reply> run(Plan.Items items) {
        Map<Key, List<Step>> byKey = new LinkedHashMap<>();
        List<CompletableFuture<Reply>> replies =
                plans.stream().map(plan -> enter(plan, byKey)).toList();
        byKey.forEach((key, steps) -> {
            Callbacks.whenDone(write(items, key, steps), (answers, failure) -> {
                for (int i = 0; i < steps.size(); i++) {
                    if (failure == null) {
                        steps.get(i).reply().complete(answers.get(i));
                    } else {
                        steps.get(i).reply().completeExceptionally(failure);
                    }
                }
            });
        });
        return all(replies).thenApply(Reply.Array::new);
    }

    /** Adds the changes of a command to those of their keys, and returns its reply. */
    private static CompletableFuture<Reply> enter(Plan plan, Map<Key, List<Step>> byKey) {
        if (!(plan instanceof Plan.Write write)) {
            return CompletableFuture.completedFuture(((Plan.Answer) plan).reply());
        }
        List<CompletableFuture<Mutation.Reply>> answers = new ArrayList<>();
        for (WritePath.Change change : write.changes()) {
            Step step = new Step(change.mutation(), new CompletableFuture<>());
            byKey.computeIfAbsent(change.key(), key -> new ArrayList<>()).add(step);
            answers.add(step.reply());
        }
        return all(answers).handle((done, failure) -> WriteReply.of(write, answers));
    }

    private static CompletableFuture<List<Mutation.Reply>> write(Plan.Items items, Key key, List<Step> steps) {
        if (steps.size() == 1) {
            return items.write(key, steps.get(0).mutation()).thenApply(written -> List.of(written.reply()));
        }
        List<Mutation.Reply> ofLatestRun = new ArrayList<>();
        return items.update(
                        List.of(key),
                        drafts -> drafts.step(List.of(key), () -> {
                            ofLatestRun.clear();
                            steps.forEach(step -> ofLatestRun.add(drafts.of(key).apply(step.mutation())));
                            return Reply.OK;
                        }))
                .thenApply(done -> ofLatestRun);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
