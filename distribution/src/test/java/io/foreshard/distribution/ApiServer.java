package io.foreshard.distribution;

import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import io.foreshard.servers.SelfSigned;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A real API server of Kubernetes on loopback, with its own etcd. It has no nodes and no controllers. */
final class ApiServer implements AutoCloseable {

    private final Resources resources = new Resources();
    private final Path folder;
    private final List<String> kubectl;
    private final List<String> helmOptions;

    ApiServer(Path folder) throws IOException {
        this.folder = folder;
        EtcdServer etcd = resources.add(EtcdServer.start(folder.resolve("etcd")));
        int port = resources.add(PortLease.take()).port();
        String token = UUID.randomUUID().toString();
        Files.writeString(folder.resolve("tokens"), token + ",test,test,system:masters\n");
        SelfSigned.create(folder, "accounts", "RSA")
                .write(folder.resolve("accounts.pem"), folder.resolve("accounts.key"));
        List<String> command = List.of(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:" + etcd.port(),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--cert-dir=certificates",
                "--token-auth-file=tokens",
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.0.0.0/24",
                "--service-account-issuer=test",
                "--service-account-key-file=accounts.pem",
                "--service-account-signing-key-file=accounts.key");
        ChildProcess server =
                ChildProcess.start(ChildProcess.Spec.of("kube-apiserver", command, folder, folder.resolve("log")));
        resources.add(server::kill);
        helmOptions = List.of(
                "--kubeconfig=/dev/null",
                "--kube-apiserver=https://127.0.0.1:" + port,
                "--kube-token=" + token,
                "--kube-insecure-skip-tls-verify");
        kubectl = List.of(
                "kubectl",
                "--kubeconfig=/dev/null",
                "--cache-dir=" + folder.resolve("cache"),
                "--server=https://127.0.0.1:" + port,
                "--token=" + token,
                "--insecure-skip-tls-verify");
        Await.atMost(Duration.ofMinutes(3))
                .everyMillis(1000)
                .until(
                        "the API server",
                        () -> ask("get", "namespace", "default").exitCode() == 0
                                && ask("get", "servicecidr", "kubernetes").exitCode() == 0);
    }

    Programs.Result ask(Object... words) {
        return Programs.run(
                Stream.concat(kubectl.stream(), Tool.command(words).stream()).toList());
    }

    /** Runs a command of Helm against this server. */
    Programs.Result helm(List<String> command) {
        return Programs.run(
                Stream.concat(command.stream(), helmOptions.stream()).toList());
    }

    Programs.Result create(String objects) throws IOException {
        return ask(
                "create",
                "--validate=strict",
                "--warnings-as-errors",
                "--filename",
                Files.writeString(folder.resolve("objects.yaml"), objects));
    }

    @Override
    public void close() {
        resources.close();
    }
}
