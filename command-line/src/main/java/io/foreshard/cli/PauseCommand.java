package io.foreshard.cli;

import io.foreshard.partitions.etcd.ControlKeys;
import io.foreshard.partitions.etcd.EtcdClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "pause", description = "Stops new migrations and freezes, everywhere or for one region or item.")
final class PauseCommand extends EtcdCommand {

    @Mixin
    private PauseScope scope = new PauseScope();

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the other operators")
    private String reason = "by an operator";

    @Override
    String run(EtcdClient client) {
        ControlKeys keys = new ControlKeys(client);
        scope.apply(
                deployment,
                region -> keys.pause(region, reason),
                item -> keys.pause(item, reason),
                () -> keys.pauseAll(reason));
        return "migrations are paused: " + scope + "; end it with: foreshard resume";
    }
}
