package io.foreshard.partitions.redis;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.calls.WriteSender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Sends clients' writes to their script, once. Thread-safe; calls block. */
record RedisWrites(PartitionId self, RedisConnections connections, RedisAnswers answers, StoreClock clock) {

    /** Sends all writes in one pipeline, as the calls that {@link WriteCalls} chooses. See {@link WriteSender.Call#send}. */
    List<Optional<WriteOutcome>> send(DefaultRule rule, List<Write> writes) {
        long deadlineMillis = clock.writeDeadline(writes, System.nanoTime());
        List<List<Integer>> calls = WriteCalls.of(writes);
        List<ScriptArguments> arguments = calls.stream()
                .map(call -> RedisArguments.apply(
                        self, rule, call.stream().map(writes::get).toList(), deadlineMillis))
                .toList();
        Iterator<Object> replies =
                connections.writeAllOnce(RedisScripts.APPLY, arguments).iterator();
        List<Optional<WriteOutcome>> outcomes = new ArrayList<>(Collections.nCopies(writes.size(), Optional.empty()));
        for (List<Integer> call : calls) {
            Object reply = replies.next();
            for (int row = 0; row < call.size(); row++) {
                Write write = writes.get(call.get(row));
                outcomes.set(
                        call.get(row),
                        reply instanceof StoreException failure
                                ? Optional.of(new WriteOutcome.Failed(failure))
                                : answers.outcome(RedisRows.of(reply).list(row), rule, write.item(), write.epoch()));
            }
        }
        return outcomes;
    }
}
