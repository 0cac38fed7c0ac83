package io.foreshard.partitions.redis;

import io.foreshard.partitions.Trimming;
import java.time.Duration;

/** Removes old entries of the change log, and the receipts of senders that have gone. Thread-safe. */
final class RedisTrimming implements Trimming {

    /** A capped log may keep one entry per this many bytes of free memory. An entry takes about a quarter of that. */
    private static final int FREE_BYTES_PER_ENTRY = 256;

    private static final int RECEIPTS_PER_CALL = 1_000;

    private final RedisConnections connections;

    RedisTrimming(RedisConnections connections) {
        this.connections = connections;
    }

    void trim(long belowSequence) {
        long removed = RECEIPTS_PER_CALL;
        while (removed == RECEIPTS_PER_CALL) {
            ScriptArguments arguments =
                    new ScriptArguments().number(Math.max(0, belowSequence)).number(RECEIPTS_PER_CALL);
            removed = (Long) connections.write(RedisScripts.TRIM, arguments);
        }
    }

    @Override
    public boolean takeTurn(String holder, Duration length) {
        ScriptArguments arguments = new ScriptArguments().text(holder).number(length.toMillis());
        return (Long) connections.write(RedisScripts.TAKE_TURN, arguments) == 1;
    }

    @Override
    public Backlog backlog() {
        RedisRows answer = connections.read(RedisScripts.BACKLOG, new ScriptArguments());
        return new Backlog(answer.number(0), answer.number(1) > 0, answer.optionalLong(2));
    }

    @Override
    public long capLog(long maxEntries) {
        ScriptArguments arguments = new ScriptArguments().number(maxEntries).number(FREE_BYTES_PER_ENTRY);
        return (Long) connections.write(RedisScripts.CAP_LOG, arguments);
    }

    @Override
    public void closeGap(long sequence) {
        var _ = connections.write(RedisScripts.CLOSE_GAP, new ScriptArguments().number(sequence));
    }
}
