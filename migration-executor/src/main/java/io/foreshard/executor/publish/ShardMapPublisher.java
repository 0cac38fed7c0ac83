package io.foreshard.executor.publish;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.members.Election;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapFeed;
import io.foreshard.core.Region;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicFollower;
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

    private static final Logger LOG = LoggerFactory.getLogger(ShardMapPublisher.class);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(30);
    /** The next leader publishes at most so much once more. */
    private static final Duration STORE_EVERY = Duration.ofMinutes(1);

    private final EtcdClient client;
    private final Election election;
    private final Outbox outbox;
    private final Ticker ticker;
    private final TopicFollower.Subject<ShardMapChange> topic;
    private final RecordCodec<ShardMapChange> codec = RecordCodec.of(ShardMapChange.class);

    public ShardMapPublisher(
            EtcdClient client,
            Election election,
            Outbox outbox,
            KafkaConfiguration kafka,
            Region region,
            Ticker ticker) {
        this.topic = new TopicFollower.Subject<>(
                kafka.clientProperties(region),
                kafka.name(Topic.SHARD_MAP),
                ShardMapChange.class,
                TopicFollower.FROM_THE_BEGINNING);
        this.client = client;
        this.election = election;
        this.outbox = outbox;
        this.ticker = ticker;
    }

    /** One round of the task lasts for as long as this executor is elected and no server fails. */
    public Task task() {
        return Task.every("shard-map-publisher", Duration.ofSeconds(1), this::publish)
                .whileLeading(election)
                .failureMeans("the shard map is currently not published");
    }

    private void publish() {
        long from = ShardMapFeed.published(client);
        LOG.info("publishing the shard map from etcd revision {}", from);
        try (ShardMapFeed feed = new ShardMapFeed(client, from)) {
            long published = from;
            boolean mayLackRemovals = false;
            long storedAt = ticker.nanos();
            while (election.term().isPresent()) {
                ShardMapFeed.Batch batch = feed.poll(POLL);
                send(batch.changes());
                mayLackRemovals |= feed.takeLostRemovals();
                CurrentTask.reportProgress();
                boolean due = ticker.nanos() - storedAt > STORE_EVERY.toNanos();
                if (due && mayLackRemovals) {
                    mayLackRemovals = !publishLostRemovals();
                    storedAt = ticker.nanos();
                } else if (due && batch.completeTo() > published) {
                    if (!ShardMapFeed.published(client, election, batch.completeTo())) {
                        return;
                    }
                    published = batch.completeTo();
                    storedAt = ticker.nanos();
                }
            }
        }
    }

    /** Returns whether that is done. Until then no revision is stored, so a successor lists the map again. Only retirements leave the removals to this class. */
    private boolean publishLostRemovals() {
        return new LostRemovals(new ShardMap(client), topic, this::send).run();
    }

    /** The record of a removal has its revision, by which its readers order it. The tombstone after it lets Kafka forget the key, which names an item that was retired or erased. */
    private CompletableFuture<?> send(ShardMapChange change) {
        byte[] key = RecordKeys.of(change);
        CompletableFuture<?> sent = outbox.send(Topic.SHARD_MAP, key, codec.encode(change));
        boolean isRemoval = change.getScope() != MapScope.RULE && change.getPartition() == null;
        return isRemoval ? CompletableFuture.allOf(sent, outbox.send(Topic.SHARD_MAP, key, null)) : sent;
    }

    private void send(List<io.foreshard.controlplane.shardmap.ShardMapChange> changes) {
        CompletableFuture<?>[] sent =
                changes.stream().map(ShardMapRecords::of).map(this::send).toArray(CompletableFuture[]::new);
        try {
            var _ = CompletableFuture.allOf(sent).get(SEND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException("interrupted while waiting for Kafka", e);
        } catch (TimeoutException e) {
            throw new CompletionException("Kafka did not take it within " + SEND_TIMEOUT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            @Nullable Throwable cause = e.getCause();
            throw new CompletionException("Kafka did not take it: " + (cause == null ? e : cause).getMessage(), e);
        }
    }
}
