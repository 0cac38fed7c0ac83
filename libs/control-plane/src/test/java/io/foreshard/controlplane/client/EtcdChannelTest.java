package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Client;
import io.foreshard.configuration.Secret;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdChannelTest {

    private static final int PASSWORDS = 100;
    private static final int MAX_CALLS_PER_PASSWORD = 100;

    /** Refusals arrive one after the other, so that some of them meet the thread that builds the new client. No call is really sent. */
    @Test
    @SuppressWarnings("ReferenceEquality") // it waits until the client is replaced
    void everyCallThatWasRefusedForTheOldPasswordMayBeRepeatedAlsoWhileTheClientIsBeingReplaced(@TempDir Path folder)
            throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "first");
        ControlPlaneException denied = new ControlPlaneException(Code.DENIED, "wrong password");
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                EtcdChannel channel =
                        new EtcdChannel(EtcdOptions.of(List.of(URI.create("http://127.0.0.1:" + silent.getLocalPort())))
                                .withCredentials(new EtcdOptions.Credentials("foreshard", Secret.inFile(password))))) {
            for (int i = 0; i < PASSWORDS; i++) {
                Client old = channel.client();
                Files.writeString(password, "password-" + i);
                List<Future<Boolean>> mayRepeat = new ArrayList<>();
                while (channel.client() == old && mayRepeat.size() < MAX_CALLS_PER_PASSWORD) {
                    mayRepeat.add(threads.submit(() -> channel.failed(old, denied)));
                    LockSupport.parkNanos(20_000);
                }
                for (Future<Boolean> answer : mayRepeat) {
                    assertTrue(answer.get());
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
