package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SupervisionTest {

    private static final int RESTARTS_BORNE = 10;

    private final Notes notes = new Notes();
    private final Semaphore restarted = new Semaphore(0);
    private final Supervision supervision = new Supervision(notes, this::onRestarted);

    @AfterEach
    void stop() {
        supervision.close();
    }

    @Test
    void aComponentThatEndsIsReportedAndNotRestarted() throws Exception {
        FakeComponent executor = new FakeComponent("executor-1", false);
        supervision.watch(executor);
        executor.die();
        assertEquals("executor-1 has ended; the stack continues without it", notes.next());
        assertEquals(0, executor.restarts);
    }

    @Test
    void aRestartingComponentIsRestartedUpToALimit() throws Exception {
        FakeComponent taskManager = new FakeComponent("taskmanager", true);
        supervision.watch(taskManager);
        for (int i = 1; i <= RESTARTS_BORNE; i++) {
            taskManager.die();
            assertEquals("taskmanager has ended and is being restarted", notes.next());
            assertTrue(restarted.tryAcquire(60, TimeUnit.SECONDS));
            assertTrue(notes.next().startsWith("taskmanager is back after"));
            assertEquals(i, taskManager.restarts);
        }
        taskManager.die();
        assertTrue(notes.next().contains("is not restarted"));
        assertEquals(RESTARTS_BORNE, taskManager.restarts);
    }

    @Test
    void aRequestedRestartIsNotReportedAsAnEnd() throws Exception {
        FakeComponent taskManager = new FakeComponent("taskmanager", true);
        supervision.watch(taskManager);
        supervision.restart(taskManager);
        assertEquals(1, taskManager.restarts);
        assertEquals(0, notes.count());
        taskManager.die();
        assertEquals("taskmanager has ended and is being restarted", notes.next());
    }

    @Test
    void aFailedRestartIsReportedToItsCaller() {
        FakeComponent broken = new FakeComponent("kafka", false);
        broken.failure = "kafka: port 9092 is taken";
        supervision.watch(broken);
        StackException e = assertThrows(StackException.class, () -> supervision.restart(broken));
        assertEquals("kafka: port 9092 is taken", e.getMessage());
    }

    @Test
    void aRestartThatWaitsForAnotherComponentDoesNotHoldUpThatOne() throws Exception {
        FakeComponent sidecar = new FakeComponent("sidecar", false);
        FakeComponent etcd = new FakeComponent("etcd", false);
        CountDownLatch sidecarStarts = new CountDownLatch(1);
        CompletableFuture<Void> etcdIsBack = new CompletableFuture<Void>().orTimeout(60, TimeUnit.SECONDS);
        try (Tasks faults = new Tasks("fault", 2)) {
            faults.start(() -> supervision.replace(sidecar, () -> {
                sidecarStarts.countDown();
                etcdIsBack.join();
                sidecar.restart();
            }));
            sidecarStarts.await();
            faults.start(() -> supervision.replace(etcd, () -> etcdIsBack.complete(null)));
            faults.awaitAll(Duration.ofMinutes(2));
        }
        assertEquals(1, sidecar.restarts);
    }

    @Test
    void nothingIsRestartedAfterTheEnd() throws Exception {
        FakeComponent taskManager = new FakeComponent("taskmanager", true);
        supervision.watch(taskManager);
        supervision.close();
        taskManager.die();
        assertEquals(0, notes.count());
        assertEquals(0, taskManager.restarts);
    }

    private void onRestarted(Component component) {
        supervision.watch(component);
        restarted.release();
    }

    /** Dies on request; alive again once restarted. */
    private static final class FakeComponent extends Component {
        private final boolean restarting;
        private CompletableFuture<Void> exit = new CompletableFuture<>();
        private String failure = "";
        private volatile int restarts;

        FakeComponent(String name, boolean restarting) {
            super(name, "fake", "", () -> {
                throw new UnsupportedOperationException("started by nobody here");
            });
            this.restarting = restarting;
        }

        synchronized void die() {
            exit.complete(null);
        }

        @Override
        public synchronized CompletableFuture<Void> onExit() {
            return exit.copy();
        }

        @Override
        public boolean restartsOnExit() {
            return restarting;
        }

        @Override
        public synchronized void restart() {
            if (!failure.isEmpty()) {
                throw new StackException(failure);
            }
            exit.complete(null);
            exit = new CompletableFuture<>();
            restarts++;
        }

        @Override
        public void close() {
            die();
        }
    }

    /** What was said, in order. */
    private static final class Notes implements Progress {
        private final List<String> texts = new ArrayList<>();
        private final Semaphore said = new Semaphore(0);
        private int read;

        @Override
        public void note(String text) {
            synchronized (texts) {
                texts.add(text);
            }
            said.release();
        }

        int count() {
            synchronized (texts) {
                return texts.size();
            }
        }

        String next() throws InterruptedException {
            assertTrue(said.tryAcquire(60, TimeUnit.SECONDS), "nothing is said");
            synchronized (texts) {
                return texts.get(read++);
            }
        }
    }
}
