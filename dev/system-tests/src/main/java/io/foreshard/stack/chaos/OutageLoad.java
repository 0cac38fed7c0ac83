package io.foreshard.stack.chaos;

import static io.foreshard.stack.chaos.RegionCustomers.MIX;

import io.foreshard.core.ItemId;
import io.foreshard.servers.HealthCheck;
import io.foreshard.stack.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The requests of all regions during one phase of an outage. They follow a fixed schedule, because a client that waited for each answer would send fewer of
 * those that fail. Used once.
 */
final class OutageLoad {

    static final Duration LENGTH = Duration.ofSeconds(30);

    /** Each of these requests uses up a customer, who has to be created beforehand. */
    static final int UNSEEN_PER_KIND = MIX;

    private static final int OTHERS_PER_KIND = 3 * MIX;
    private static final int READS_PER_LOST_KEY = 20;

    /** This is more than can be waiting if every request times out. */
    private static final int THREADS = 256;

    private final List<RegionClient> clients;
    private final RegionalOutage outage;
    private final long outageStartNanos;
    private final Queue<TimedRequest> requests = new ConcurrentLinkedQueue<>();

    private record Due(RegionClient client, RequestKind kind) {}

    OutageLoad(List<RegionClient> clients, RegionalOutage outage, long outageStartNanos) {
        this.clients = clients;
        this.outage = outage;
        this.outageStartNanos = outageStartNanos;
    }

    /** Returns when every request has ended, so that neither the restart nor the end of the outage decides one. */
    List<TimedRequest> run() throws InterruptedException {
        List<Due> schedule =
                IntStream.range(0, OTHERS_PER_KIND).boxed().flatMap(this::round).toList();
        try (Tasks tasks = new Tasks("game-day-client", THREADS)) {
            select(RequestKind::isPipelined).forEach(due -> tasks.start(() -> pipeline(due)));
            long start = System.nanoTime();
            for (int i = 0; i < schedule.size(); i++) {
                Due due = schedule.get(i);
                TimeUnit.NANOSECONDS.sleep(start + LENGTH.toNanos() * (i + 1) / schedule.size() - System.nanoTime());
                tasks.start(() -> send(due));
            }
            tasks.awaitAll(LENGTH);
        }
        return List.copyOf(requests);
    }

    /** Returns steps that succeed once the sidecars have served all seen customers and copies in good times. */
    Map<String, HealthCheck> warmUp() {
        return select(kind -> !kind.isPipelined() && !kind.isUnseen())
                .collect(Collectors.toMap(
                        due -> due.kind().label() + " in " + due.client().region(), due -> () -> servesWholeMix(due)));
    }

    private boolean servesWholeMix(Due due) {
        return IntStream.range(0, MIX)
                .allMatch(i -> due.client().send(due.kind(), outage) == TimedRequest.Outcome.SERVED);
    }

    private Stream<Due> round(int number) {
        boolean withUnseen = (number + 1) % (OTHERS_PER_KIND / UNSEEN_PER_KIND) == 0;
        return select(kind -> !kind.isPipelined() && (withUnseen || !kind.isUnseen()));
    }

    private Stream<Due> select(Predicate<RequestKind> wanted) {
        return Stream.of(RequestKind.values())
                .filter(wanted)
                .flatMap(kind -> clients.stream().map(client -> new Due(client, kind)))
                .filter(due -> due.kind().occursIn(outage, due.client().region()));
    }

    private void send(Due due) {
        Duration sentAt = elapsed();
        TimedRequest.Outcome outcome = due.client().send(due.kind(), outage);
        requests.add(new TimedRequest(
                due.client().region(), due.kind(), sentAt, elapsed().minus(sentAt), outcome));
    }

    private void pipeline(Due due) {
        RegionClient client = due.client();
        IntPredicate isLost = i -> due.kind() == RequestKind.SHARED_CONNECTION && i % READS_PER_LOST_KEY == 0;
        List<ItemId> keys = IntStream.range(0, (int) LENGTH.dividedBy(PipelinedReads.INTERVAL))
                .mapToObj(i -> isLost.test(i)
                        ? client.lostKey(outage, i / READS_PER_LOST_KEY)
                        : client.customers().quiet(i))
                .toList();
        Duration start = elapsed();
        List<PipelinedReads.Read> reads = new PipelinedReads(keys).run(client.port(), RegionClient.TIMEOUT);
        IntStream.range(0, keys.size()).filter(isLost.negate()).forEach(i -> {
            Duration sentAt = start.plus(PipelinedReads.INTERVAL.multipliedBy(i));
            PipelinedReads.Read read = reads.get(i);
            requests.add(new TimedRequest(client.region(), due.kind(), sentAt, read.latency(), read.outcome()));
        });
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - outageStartNanos);
    }
}
