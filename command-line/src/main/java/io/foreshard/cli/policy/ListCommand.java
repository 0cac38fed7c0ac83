package io.foreshard.cli.policy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.PolicyRegister;
import io.foreshard.runtime.VisibleText;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "list", description = "Shows all policies in force.")
final class ListCommand extends DeploymentCommand {

    @Option(names = "--json", description = "As a JSON array")
    private boolean json;

    @Override
    protected int run() {
        PolicyRecords.Content content = new PolicyRecords(deployment).read();
        if (json) {
            ArrayNode all = PolicyText.JSON.createArrayNode();
            content.byId().values().forEach(policy -> all.add(PolicyText.json(policy)));
            out().println(all.toPrettyString());
        } else if (content.byId().isEmpty()) {
            out().println("no policy is in force");
        } else {
            content.byId().values().forEach(policy -> out().println(PolicyText.line(policy)));
        }
        content.unreadable().forEach(err()::println);
        lost(content)
                .forEach(name -> err().println("policy '" + VisibleText.of(name)
                        + "' was set and is not in Kafka any more: set or remove it again"));
        return 0;
    }

    private SortedSet<String> lost(PolicyRecords.Content content) {
        try (EtcdClient client = deployment.etcd()) {
            SortedSet<String> names = new TreeSet<>(new PolicyRegister(client).names());
            names.removeAll(content.byId().keySet());
            return names;
        }
    }
}
