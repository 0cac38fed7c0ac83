package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Region;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.sidecar.Configured;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.transport.EventLoops;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A purge against a Redis that refuses the first removal. */
class PurgeTest {

    private final BlockingQueue<String> removals = new LinkedBlockingQueue<>();
    private final AtomicBoolean refused = new AtomicBoolean();

    @Test
    void what_could_not_be_removed_is_removed_later() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                EventLoops loops = new EventLoops(1)) {
            Thread _ = DaemonThreads.start("redis", () -> accept(listening));
            Map<String, Object> options =
                    Map.of("caches.eu-west.host", "127.0.0.1", "caches.eu-west.port", listening.getLocalPort());
            try (RedisRegionalCache cache = new RedisRegionalCache(
                    Configured.with(options).cache(new Region("eu-west")).orElseThrow(),
                    ChangeLogWatermarks.none(),
                    new SimpleMeterRegistry(),
                    loops,
                    timer,
                    InstantSource.system())) {
                cache.purge(List.of("c:*"), key -> true);
                assertEquals("refused fsc:c:x", removals.poll(30, TimeUnit.SECONDS));
                assertEquals("done fsc:c:x", removals.poll(30, TimeUnit.SECONDS));
            }
        } finally {
            timer.shutdownNow();
        }
    }

    private void accept(ServerSocket listening) {
        try {
            while (true) {
                Socket client = listening.accept();
                Thread _ = DaemonThreads.start("redis-client", () -> serve(client));
            }
        } catch (IOException e) {
            // the test is over
        }
    }

    private void serve(Socket client) {
        try (client) {
            BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
            for (String head = in.readLine(); head != null; head = in.readLine()) {
                String[] words = new String[Integer.parseInt(head.substring(1))];
                for (int i = 0; i < words.length; i++) {
                    var _ = in.readLine();
                    words[i] = in.readLine();
                }
                client.getOutputStream().write(reply(words).getBytes(US_ASCII));
            }
        } catch (IOException e) {
            // the test is over
        }
    }

    private String reply(String[] words) {
        if (words[0].equals("SCAN")) {
            return "*2\r\n$1\r\n0\r\n*1\r\n$7\r\nfsc:c:x\r\n";
        }
        if (!words[0].equals("UNLINK")) {
            return "+OK\r\n";
        }
        boolean first = refused.compareAndSet(false, true);
        removals.add((first ? "refused " : "done ") + words[1]);
        return first ? "-BUSY Redis is busy running a script\r\n" : ":1\r\n";
    }
}
