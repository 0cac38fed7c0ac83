package io.foreshard.cli;

import io.foreshard.partitions.etcd.ControlKeys;
import io.foreshard.partitions.etcd.EtcdClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "resume", description = "Ends a pause; takes the same options.")
final class ResumeCommand extends EtcdCommand {

    @Mixin
    private PauseScope scope = new PauseScope();

    @Override
    String run(EtcdClient client) {
        ControlKeys keys = new ControlKeys(client);
        scope.apply(deployment, keys::resume, keys::resume, keys::resumeAll);
        return "this pause has ended: " + scope + "; foreshard limit shows those that remain";
    }
}
