package io.foreshard.partitions.redis;

import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.store.Bytes;
import io.foreshard.partitions.PolicySnapshotSlot;
import java.time.Duration;
import java.util.Optional;

/** Keeps the snapshot in further fields of the hash that holds the default rule and the stamp. Thread-safe. */
record RedisPolicySnapshotSlot(RedisConnections connections) implements PolicySnapshotSlot {
    @Override
    public Optional<PolicySnapshotHead> head() {
        return PolicySnapshotHead.parse(read(new ScriptArguments().text("head")).text(0));
    }

    @Override
    public Optional<Bytes> body(PolicySnapshotHead head) {
        RedisRows answer = read(new ScriptArguments().text("body").text(head.text()));
        return answer.isNil(0) ? Optional.empty() : Optional.of(answer.bytes(0));
    }

    @Override
    public boolean replace(Optional<PolicySnapshotHead> seen, PolicySnapshotHead next, Bytes body) {
        ScriptArguments arguments = new ScriptArguments()
                .text("replace")
                .text(seen.map(PolicySnapshotHead::text).orElse(""))
                .text(next.text())
                .text(next.server())
                .bytes(body);
        return RedisRows.of(connections.write(RedisScripts.SNAPSHOT, arguments)).number(0) == 1;
    }

    @Override
    public void extendLease(Duration period) {
        var _ = connections.write(
                RedisScripts.SNAPSHOT, new ScriptArguments().text("lend").number(period.toMillis()));
    }

    @Override
    public Duration remainingLease() {
        return Duration.ofMillis(read(new ScriptArguments().text("loan")).number(0));
    }

    private RedisRows read(ScriptArguments arguments) {
        return connections.read(RedisScripts.SNAPSHOT, arguments);
    }
}
