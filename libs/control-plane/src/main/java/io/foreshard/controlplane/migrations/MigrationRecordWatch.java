package io.foreshard.controlplane.migrations;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.watch.WatchEvent;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.client.PrefixWatch;
import io.foreshard.core.migration.StoredRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of the active migration records up to date, for a reader that looks at them every few seconds. A busy deployment has thousands on
 * probation, which are too many to list each time. Records that this release cannot read are left out. Thread-safe.
 */
public final class MigrationRecordWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MigrationRecordWatch.class);
    private static final Duration RELIST_EVERY = Duration.ofMinutes(10);

    private final EtcdClient client;
    private final Map<ByteSequence, StoredRecord> records = new HashMap<>();
    private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();
    private final PrefixWatch watch;
    private @Nullable ControlPlaneException doubt;

    public MigrationRecordWatch(EtcdClient client) {
        this.client = client;
        this.watch = PrefixWatch.listing(client, client.keys().records(), RELIST_EVERY, new Applying());
    }

    /**
     * Returns the records, after waiting for the first listing.
     *
     * @throws ControlPlaneException while changes may have been missed
     */
    public List<StoredRecord> current() {
        var _ = client.await(firstAnswer);
        synchronized (records) {
            if (doubt != null) {
                throw new ControlPlaneException(doubt.code(), String.valueOf(doubt.getMessage()), doubt);
            }
            return List.copyOf(records.values());
        }
    }

    @Override
    public void close() {
        watch.close();
        firstAnswer.complete(true);
    }

    private final class Applying implements PrefixWatch.Follower {

        @Override
        public void onListing(PagedRange.Content content) {
            synchronized (records) {
                records.clear();
                content.entries().forEach(this::put);
                doubt = null;
            }
            firstAnswer.complete(true);
        }

        @Override
        public void onEvents(List<WatchEvent> events, long revision) {
            synchronized (records) {
                for (WatchEvent event : events) {
                    records.remove(event.getKeyValue().getKey());
                    if (event.getEventType() == WatchEvent.EventType.PUT) {
                        put(event.getKeyValue());
                    }
                }
            }
        }

        @Override
        public void onDoubt(ControlPlaneException why) {
            synchronized (records) {
                doubt = why;
            }
            firstAnswer.complete(true);
        }

        private void put(KeyValue stored) {
            try {
                records.put(stored.getKey(), MigrationCodec.decode(stored));
            } catch (ControlPlaneException e) {
                LOG.debug("a record is left out: {}", e.getMessage());
            }
        }
    }
}
