package io.foreshard.cli.setup;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.controlplane.client.EtcdClient;

/** A command that reads or changes what is in etcd, and prints one line about it. */
abstract class EtcdCommand extends DeploymentCommand {

    /**
     * Does it.
     *
     * @return the line to print
     * @throws CommandFailure if it cannot be done
     */
    abstract String run(EtcdClient client) throws InterruptedException;

    @Override
    protected final int run() throws InterruptedException {
        try (EtcdClient client = deployment.etcd()) {
            out().println(run(client));
            return 0;
        }
    }
}
