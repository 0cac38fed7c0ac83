package io.foreshard.jdbc;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports each transaction to the sidecar, which logs it for the forecast. What does not fit into the buffer is dropped, with a warning. Thread-safe. */
final class AccessReports implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AccessReports.class);
    private static final int MAX_PENDING = 10_000;
    private static final int BATCH = 500;
    private static final long PAUSE_AFTER_FAILURE_MILLIS = 1000;

    private final URI sidecar;
    private final BlockingQueue<String[]> pending = new ArrayBlockingQueue<>(MAX_PENDING);
    private @Nullable SidecarConnection connection; // of the worker
    private final RecurringWarning overflow = new RecurringWarning(LOG);
    private final RecurringWarning undelivered = new RecurringWarning(LOG);
    private final RecurringWarning refused = new RecurringWarning(LOG);
    private final Thread worker = new Thread(this::run, "foreshard-accesses");

    AccessReports(URI sidecar) {
        this.sidecar = sidecar;
        worker.setDaemon(true);
        worker.start();
    }

    /**
     * Never blocks.
     *
     * @param nanos that the application waited for the database
     */
    void add(String item, boolean write, long nanos) {
        String micros = Long.toString(TimeUnit.NANOSECONDS.toMicros(nanos));
        if (!pending.offer(new String[] {"FORESHARD.ACCESS", item, write ? "WRITE" : "READ", micros})) {
            overflow.warn("reports of accesses are dropped, because {} are waiting for the sidecar", MAX_PENDING);
        }
    }

    private void run() {
        try {
            while (true) {
                List<String[]> batch = new ArrayList<>(BATCH);
                batch.add(pending.take());
                pending.drainTo(batch, BATCH - 1);
                deliver(batch);
            }
        } catch (InterruptedException e) {
            disconnect();
        }
    }

    /** Until the sidecar has it; it may have closed a connection that was idle. */
    private void deliver(List<String[]> batch) throws InterruptedException {
        for (boolean idle = connection != null; ; idle = false) {
            try {
                SidecarConnection usable = connection == null ? new SidecarConnection(sidecar) : connection;
                connection = usable;
                send(batch, usable);
                return;
            } catch (IOException | RuntimeException e) {
                disconnect();
                if (!idle) {
                    undelivered.warn("accesses cannot be reported to the sidecar: {}", e.toString());
                    Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
                }
            }
        }
    }

    /** A report that the sidecar refuses is dropped. Sending the batch again would count all its other reports again, without end. */
    private void send(List<String[]> batch, SidecarConnection connection) throws IOException {
        for (String[] command : batch) {
            connection.send(command);
        }
        for (int i = 0; i < batch.size(); i++) {
            try {
                var _ = connection.reply();
            } catch (SidecarConnection.ErrorReply e) {
                refused.warn("the sidecar refuses reports of accesses: {}", e.getMessage());
            }
        }
    }

    private void disconnect() {
        SidecarConnection closing = connection;
        connection = null;
        try {
            if (closing != null) {
                closing.close();
            }
        } catch (IOException e) {
            LOG.debug("a connection to the sidecar was not closed", e);
        }
    }

    @Override
    public void close() {
        worker.interrupt();
    }
}
