package io.foreshard.flink.planner;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Migrations in work, of which each partition takes part in a limited number. A credit comes back with the end of its migration, or when its time is
 * up, since its end may never be reported. Not thread-safe.
 */
final class Credits {

    private static final int VERSION = 2;

    private final int perPartition;
    private final Map<String, Lease> leases = new TreeMap<>();
    private final Map<String, Integer> inWork = new HashMap<>();

    /** @param expiresAt clock time, ms */
    private record Lease(List<String> partitions, long expiresAt) {}

    Credits(int perPartition) {
        this.perPartition = perPartition;
    }

    /** Takes a credit of both partitions if they have one; true also for a migration that holds one. */
    boolean take(String migrationId, String source, String target, Instant expiry) {
        if (leases.containsKey(migrationId)) {
            return true;
        }
        if (isExhausted(source) || isExhausted(target)) {
            return false;
        }
        add(migrationId, new Lease(List.of(source, target), expiry.toEpochMilli()));
        return true;
    }

    private boolean isExhausted(String partition) {
        return inWork.getOrDefault(partition, 0) >= perPartition;
    }

    private void add(String migrationId, Lease lease) {
        if (leases.putIfAbsent(migrationId, lease) == null) {
            lease.partitions().forEach(partition -> inWork.merge(partition, 1, Integer::sum));
        }
    }

    /** A migration has ended. Unknown ids are ignored: its end may be reported several times. */
    void giveBack(String migrationId) {
        Lease lease = leases.remove(migrationId);
        if (lease != null) {
            lease.partitions().forEach(partition -> inWork.merge(partition, -1, Integer::sum));
        }
    }

    /** Takes back the credits whose time is up. */
    void expire(Instant clock) {
        List<String> expired = leases.entrySet().stream()
                .filter(lease -> lease.getValue().expiresAt() <= clock.toEpochMilli())
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(this::giveBack);
    }

    byte[] toBytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        out.writeInt(leases.size());
        for (Map.Entry<String, Lease> lease : leases.entrySet()) {
            out.writeUTF(lease.getKey());
            out.writeUTF(""); // the format has an unused text here
            out.writeByte(lease.getValue().partitions().size());
            for (String partition : lease.getValue().partitions()) {
                out.writeUTF(partition);
            }
            out.writeLong(lease.getValue().expiresAt());
        }
        return bytes.toByteArray();
    }

    /** Adds what {@link #toBytes} returned. */
    void restore(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException("credits of version " + version + ": expected " + VERSION);
        }
        for (int count = in.readInt(); count > 0; count--) {
            String id = in.readUTF();
            in.readUTF();
            List<String> partitions = new ArrayList<>(2);
            for (int left = in.readUnsignedByte(); left > 0; left--) {
                partitions.add(in.readUTF());
            }
            add(id, new Lease(partitions, in.readLong()));
        }
    }
}
