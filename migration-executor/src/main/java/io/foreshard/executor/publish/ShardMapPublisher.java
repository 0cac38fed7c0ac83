package io.foreshard.executor.publish;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.members.Election;
import io.foreshard.controlplane.shardmap.ShardMapFeed;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this executor is elected, publishes every change of the shard map, in order, from where the one before it got to.
 * Consumers keep the highest revision of a key, so a change that is published twice does no harm. For one thread; blocks.
 */
public final class ShardMapPublisher {

    /** Name of the election. */
    public static final String ELECTION = "shard-map-publisher";

    private static final Logger LOG = LoggerFactory.getLogger(ShardMapPublisher.class);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(30);
    /** The next leader publishes at most so much once more. */
    private static final Duration STORE_EVERY = Duration.ofMinutes(1);

    private final EtcdClient client;
    private final Election election;
    private final Outbox outbox;
    private final Ticker ticker;
    private final RecordCodec<ShardMapChange> codec = RecordCodec.of(ShardMapChange.class);

    public ShardMapPublisher(EtcdClient client, Election election, Outbox outbox, Ticker ticker) {
        this.client = client;
        this.election = election;
        this.outbox = outbox;
        this.ticker = ticker;
    }

    /** One round of the task lasts for as long as this executor is elected and no server fails. */
    public Task task() {
        return Task.every(ELECTION, Duration.ofSeconds(1), this::publish)
                .electedBy(election)
                .failureMeans("the shard map is currently not published");
    }

    private void publish() throws InterruptedException {
        long from = ShardMapFeed.published(client);
        LOG.info("publishing the shard map from etcd revision {}", from);
        try (ShardMapFeed feed = new ShardMapFeed(client, from)) {
            long published = from;
            long storedAt = ticker.nanos();
            while (election.term().isPresent()) {
                ShardMapFeed.Batch batch = feed.poll(POLL);
                send(batch.changes());
                CurrentTask.reportProgress();
                boolean due = ticker.nanos() - storedAt > STORE_EVERY.toNanos();
                if (due && batch.completeTo() > published) {
                    if (!ShardMapFeed.published(client, election, batch.completeTo())) {
                        return;
                    }
                    published = batch.completeTo();
                    storedAt = ticker.nanos();
                }
            }
        }
    }

    /** The jobs act on the record of a removal. The tombstone after it lets Kafka forget the key, which names an erased customer's item. */
    private CompletableFuture<?> send(ShardMapChange change) {
        byte[] key = RecordKeys.of(change);
        CompletableFuture<?> sent = outbox.send(Topic.SHARD_MAP, key, codec.encode(change));
        boolean isRemoval = change.getScope() != MapScope.RULE && change.getPartition() == null;
        return isRemoval ? CompletableFuture.allOf(sent, outbox.send(Topic.SHARD_MAP, key, null)) : sent;
    }

    private void send(List<io.foreshard.controlplane.shardmap.ShardMapChange> changes) throws InterruptedException {
        CompletableFuture<?>[] sent =
                changes.stream().map(ShardMapRecords::of).map(this::send).toArray(CompletableFuture[]::new);
        try {
            Object unused = CompletableFuture.allOf(sent).get(SEND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new CompletionException("Kafka did not take it within " + SEND_TIMEOUT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            @Nullable Throwable cause = e.getCause();
            throw new CompletionException("Kafka did not take it: " + (cause == null ? e : cause).getMessage(), e);
        }
    }
}
