package io.foreshard.partitions.redis;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.partitions.calls.WriteSender.Envelope;
import io.foreshard.partitions.codec.AnswerLines;
import java.util.List;
import java.util.Optional;
import redis.clients.jedis.exceptions.JedisDataException;

/** Sends each batch of writes to one call of their script. A sender's receipt is a hash. Thread-safe; calls block. */
record RedisWrites(PartitionOptions options, RedisConnections connections, Runnable readClock)
        implements WriteSender.Calls {
    static final String RECEIPTS = "fs:r:";

    @Override
    public Optional<AnswerLines> apply(DefaultRule rule, Envelope envelope, List<Write> writes) {
        RedisRows answer = RedisRows.of(
                connections.writeOnce(RedisScripts.APPLY, RedisArguments.apply(options.id(), rule, envelope, writes)));
        if (answer.size() == 1) {
            throw options.failure(
                    StoreException.Code.OUTCOME_UNKNOWN,
                    "has a receipt of this batch or of a later one, or could not finish it",
                    null);
        }
        return answer.size() == 0
                ? Optional.empty()
                : Optional.of(new AnswerLines(answer.text(0), answer.bytes(1).array()));
    }

    @Override
    public Receipt.Found inquire(Envelope envelope) {
        RedisRows found = RedisRows.of(
                connections.write(RedisScripts.INQUIRE, RedisArguments.receipt(new ScriptArguments(), envelope)));
        Receipt receipt = found.isNil(3)
                ? Receipt.cancelling(found.number(2))
                : AnswerLines.receipt(
                        found.number(2), found.text(3), found.bytes(4).array());
        return new Receipt.Found(receipt, found.number(0), serverOf(found.text(1)));
    }

    @Override
    public String greet() {
        readClock.run();
        return serverOf(
                connections.read(RedisScripts.STAMP, new ScriptArguments()).text(1));
    }

    private static String serverOf(String incarnation) {
        return incarnation.equals("/") ? "" : incarnation;
    }

    @Override
    @SuppressWarnings("deprecation") // scripts have no other
    public HashFunction digest() {
        return Hashing.sha1();
    }

    @Override
    public StoreException failure(String message) {
        return RedisFailures.of(options, false, new JedisDataException(message));
    }
}
