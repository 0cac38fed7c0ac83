package io.foreshard.benchmarks.migration;

import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures what the old copies of the earlier moves cost while they wait, and how they are deleted. For one thread. */
record OldCopies(Deployment deployment, HomeClient client, ProgressLog progress) {

    private static final long POLL_MILLIS = 500;

    /** The elected executor counts the parked migrations once more within this time after the last change. */
    private static final long SETTLING_SECONDS = 7;

    /** The deletion counts as stuck if it makes no progress for this long. */
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Reports the load on etcd while nothing moves. */
    Map<String, Object> idle(int seconds) throws IOException, InterruptedException {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("old_copies", client.oldCopies());
        progress.log("idle for " + seconds + " s");
        TimeUnit.SECONDS.sleep(SETTLING_SECONDS);
        EtcdCounters before = deployment.counters();
        CpuUse cpu = deployment.cpu();
        TimeUnit.SECONDS.sleep(seconds);
        report.put("cores", deployment.cpu().coresSince(cpu));
        report.put("etcd_sent_bytes_per_s", deployment.counters().minus(before).sentBytes() / seconds);
        report.put("executor_heap_mb", deployment.executorHeapBytes() / 1e6);
        return report;
    }

    /** Reports how fast new executors delete the copies, from when they begin. That excludes the wait for the lease of the dead one that was elected. */
    Map<String, Object> afterCrash() throws InterruptedException {
        Map<String, Object> report = new LinkedHashMap<>();
        long copies = client.oldCopies();
        long parked = client.parkedRecords();
        progress.log("killing the executors, which leave " + copies + " old copies");
        deployment.replaceExecutors();
        long progressed = System.nanoTime();
        long begin = progressed;
        CpuUse cpu = deployment.cpu();
        for (long left = parked; left > 0 || client.hasActiveRecords(); ) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            long now = client.parkedRecords();
            if (now == parked) {
                begin = System.nanoTime();
                cpu = deployment.cpu();
            }
            progressed = now < left ? System.nanoTime() : progressed;
            left = now;
            if (System.nanoTime() - progressed > TIMEOUT_NANOS) {
                throw new IllegalStateException(client.oldCopies() + " old copies are not deleted");
            }
        }
        report.put("old_copies", copies);
        report.put("deletions_per_s", copies / ((System.nanoTime() - begin) / 1e9));
        report.put("cpu_ms_per_deletion", deployment.cpu().millisPerOperationSince(cpu, Math.max(1, copies)));
        report.put("old_copies_left", client.oldCopies());
        return report;
    }
}
