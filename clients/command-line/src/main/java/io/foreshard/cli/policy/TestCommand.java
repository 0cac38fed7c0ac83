package io.foreshard.cli.policy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "test",
        description = {
            "Shows which policies count for an item, what they allow in each region, and where the item lives now.",
            "For a customer without an item: the same for items that no policy with --items matches."
        })
final class TestCommand extends DeploymentCommand {

    @Parameters(paramLabel = "CUSTOMER[:ITEM]")
    private String subject = "";

    @Option(names = "--json", description = "As a JSON object")
    private boolean json;

    /** What a policy says about one region. */
    private record Allowed(Region region, boolean home, boolean copies) {}

    @Override
    protected int run() {
        Topology topology = deployment.configuration().toTopology();
        boolean isItem = subject.contains(":");
        ItemId item = isItem ? deployment.item(subject) : new ItemId(subject, "-");
        PolicyRecords.Content content = new PolicyRecords(deployment).read();
        content.known().doubts().forEach(err()::println);
        if (!isItem) {
            content.byId().values().removeIf(policy -> !policy.getItemPattern().equals("*"));
        }
        Optional<OperatorPolicy> policy = content.toPolicySet().of(item);
        Home home = locate(item);
        AllowedHomes homes = new AllowedHomes(topology);
        Predicate<PartitionId> mayBeHome = partition -> policy.isEmpty() || homes.allows(policy.get(), partition);
        boolean isAllowed = mayBeHome.test(home.partition());
        List<Allowed> regions = topology.regions().stream()
                .map(region -> new Allowed(
                        region,
                        topology.partitionsIn(region).stream().anyMatch(mayBeHome),
                        policy.isEmpty() || policy.get().allowsRegion(region)))
                .toList();
        Optional<PlacementPolicy> counts = policy.map(one -> content.byId().get(one.id()));
        boolean isControl = deployment.configuration().controlGroup().contains(item.customerId());
        if (json) {
            out().println(toJson(counts, home, isAllowed, regions)
                    .put("residencyOf", policy.map(OperatorPolicy::residencyId).orElse(null))
                    .put("controlGroup", isControl)
                    .toPrettyString());
        } else {
            out().println("policy  " + counts.map(PolicyText::line).orElse("none: everything is allowed"));
            policy.stream()
                    .flatMap(one -> one.residencies().stream()
                            .filter(other -> !other.id().equals(one.id())))
                    .forEach(other -> out().println(
                                    "keeps   " + VisibleText.of(other.id()) + ": " + PolicyText.residency(other)));
            if (isControl) {
                out().println("control the customer is in the control group, which the planner never moves");
            }
            print(home, isAllowed, regions);
        }
        return 0;
    }

    private Home locate(ItemId item) {
        try (EtcdClient client = deployment.etcd()) {
            return new ShardMap(client).locate(item).home();
        }
    }

    private void print(Home home, boolean isAllowed, List<Allowed> regions) {
        out().println("home    " + home.partition() + ", epoch " + home.epoch()
                + (isAllowed ? "" : "; the policy forbids it, so new items are created elsewhere"));
        out().printf("%-20s %-6s %s%n", "REGION", "HOME", "COPIES");
        regions.forEach(one ->
                out().printf("%-20s %-6s %s%n", one.region(), one.home() ? "yes" : "no", one.copies() ? "yes" : "no"));
    }

    private ObjectNode toJson(Optional<PlacementPolicy> policy, Home home, boolean isAllowed, List<Allowed> regions) {
        ObjectNode root = PolicyText.JSON.createObjectNode().put("subject", subject);
        root.set("policy", policy.map(PolicyText::json).orElse(PolicyText.JSON.nullNode()));
        root.putObject("home")
                .put("partition", home.partition().name())
                .put("epoch", home.epoch())
                .put("allowed", isAllowed);
        ObjectNode all = root.putObject("regions");
        regions.forEach(one ->
                all.putObject(one.region().name()).put("home", one.home()).put("copies", one.copies()));
        return root;
    }
}
