package io.foreshard.cli.policy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.actions.PolicyConfirmation;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.residency.ResidencyViolation;
import io.foreshard.workflows.residency.ViolationScan;
import io.foreshard.workflows.residency.ViolationScan.Count;
import io.foreshard.workflows.residency.ViolationScan.Findings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "violations",
        description = {
            "Looks through all stores and caches for items that are where a policy forbids them, and shows what becomes of each.",
            "Also lists the exemptions.",
            "Exit status 0 if there are none, 3 if there are or if it could not look everywhere; lines that begin with UNKNOWN say where."
        })
final class ViolationsCommand extends DeploymentCommand {

    private static final int VIOLATED = 3;
    private static final int MAX_LISTED = 10_000;
    private static final String CACHED = "a sidecar of that region removes the copy when it reads the policy";

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Only those of this policy")
    private String name = "";

    @Option(names = "--json", description = "As a JSON array")
    private boolean json;

    @Option(names = "--stores-only", description = "Leaves out the caches, for hosts that cannot reach them")
    private boolean storesOnly;

    @Override
    protected int run() throws InterruptedException {
        ForeshardConfiguration configuration = deployment.configuration();
        PolicyRecords.Content content = new PolicyRecords(deployment).read();
        if (!name.isEmpty()) {
            var unused = content.require(name);
        }
        PolicySet policies = content.toPolicySet();
        Function<ItemId, Optional<OperatorPolicy>> policyOf = item -> policies.of(item)
                .flatMap(policy -> name.isEmpty() || policy.id().equals(name)
                        ? Optional.of(policy)
                        : policy.residencies().stream()
                                .filter(residency -> residency.id().equals(name))
                                .findFirst());
        ViolationScan scan = new ViolationScan(new AllowedHomes(configuration.toTopology()), policyOf, MAX_LISTED);
        List<PartitionStore> stores = new ArrayList<>();
        try (EtcdClient etcd = deployment.etcd()) {
            for (PartitionConfiguration partition : configuration.partitions().values()) {
                stores.add(deployment.store(partition));
            }
            Findings found = scan.run(stores, () -> true);
            Function<ResidencyViolation, String> status = found.violations().isEmpty()
                    ? violation -> ""
                    : new ViolationStatus(deployment, etcd, stores, found.violations())::of;
            List<String> unknown = new ArrayList<>(content.known().doubts());
            found.unread().forEach(why -> unknown.add("not looked through: " + why));
            List<CachedCopy> cached = storesOnly ? List.of() : findInCaches(content, policyOf, unknown::add);
            if (!storesOnly) {
                unknown.addAll(unconfirmed(etcd));
            }
            unknown.addAll(unconverted(content, etcd));
            print(content, found, cached, status);
            unknown.forEach(why -> err().println("UNKNOWN " + VisibleText.of(why)));
            return found.isClean() && cached.isEmpty() && unknown.isEmpty() ? 0 : VIOLATED;
        } finally {
            stores.forEach(PartitionStore::close);
        }
    }

    /** A key that is stored under another customer than that of its prefix escapes the policies. */
    private List<String> unconverted(PolicyRecords.Content content, EtcdClient etcd) {
        try {
            return content.byId().values().stream()
                    .map(PoliciesInForce::toPolicy)
                    .filter(policy ->
                            policy.restricts() && (name.isEmpty() || policy.id().equals(name)))
                    .map(policy -> new Glob(policy.customerPattern()).prefix())
                    .max(Comparator.comparingInt(String::length))
                    .flatMap(longest -> KeyStep.doubtAbout(longest, etcd))
                    .stream()
                    .toList();
        } catch (ControlPlaneException e) {
            return List.of("whether all keys belong to their customers is not known: " + e.getMessage());
        }
    }

    /** Nobody can look into the memory of a process, so its acknowledgement has to stand for that. */
    private static List<String> unconfirmed(EtcdClient etcd) throws InterruptedException {
        try {
            return PolicyConfirmation.lagging(etcd).stream()
                    .map(process -> "copies may be in the memory of a process: " + process)
                    .toList();
        } catch (ControlPlaneException e) {
            return List.of("what the processes obey is not known: " + e.getMessage());
        }
    }

    /** Only a sidecar of a region removes copies there. A cache is asked only if a policy forbids its region. */
    private List<CachedCopy> findInCaches(
            PolicyRecords.Content content,
            Function<ItemId, Optional<OperatorPolicy>> policyOf,
            Consumer<String> onUnknown) {
        List<CachedCopy> copies = new ArrayList<>();
        deployment.configuration().caches().forEach((region, cache) -> {
            if (content.byId().values().stream()
                    .map(PoliciesInForce::toPolicy)
                    .allMatch(policy -> policy.allowsRegion(region))) {
                return;
            }
            Predicate<ItemId> forbidden = item -> policyOf.apply(item)
                    .filter(policy -> !policy.allowsRegion(region))
                    .isPresent();
            try {
                for (ItemId item : CachedCopies.find(cache, deployment.region(), forbidden, MAX_LISTED)) {
                    copies.add(new CachedCopy(
                            item,
                            "cache of " + region,
                            policyOf.apply(item).orElseThrow().residencyId()));
                }
            } catch (StoreException e) {
                onUnknown.accept("the cache of " + region + " was not looked through: " + e.getMessage());
            }
        });
        return copies;
    }

    private record CachedCopy(ItemId item, String place, String policy) {}

    private void print(
            PolicyRecords.Content content,
            Findings found,
            List<CachedCopy> cached,
            Function<ResidencyViolation, String> status) {
        if (json) {
            ArrayNode all = PolicyText.JSON.createArrayNode();
            found.violations().forEach(violation -> all.add(json(violation, status.apply(violation))));
            cached.forEach(copy -> all.addObject()
                    .put("policy", copy.policy())
                    .put("item", copy.item().key())
                    .put("partition", copy.place())
                    .put("home", false)
                    .put("status", CACHED));
            out().println(all.toPrettyString());
        } else {
            found.violations()
                    .forEach(violation -> out().println(VisibleText.of(violation.item()) + "\t" + violation.at() + "\t"
                            + VisibleText.of(violation.policy().residencyId()) + "\t" + status.apply(violation)));
            cached.forEach(copy -> out().println(VisibleText.of(copy.item()) + "\t" + copy.place() + "\t"
                    + VisibleText.of(copy.policy()) + "\t" + CACHED));
            content.byId().values().stream()
                    .map(PoliciesInForce::toPolicy)
                    .filter(policy ->
                            policy.restricts() && (name.isEmpty() || policy.id().equals(name)))
                    .forEach(policy -> out().println(found.counts()
                                    .getOrDefault(policy.id(), Count.NONE)
                                    .of(policy.id())
                            + (found.unread().isEmpty() ? "" : ", as far as partitions have answered")));
            if (!cached.isEmpty()) {
                out().println("copies in caches where they are forbidden: " + cached.size());
            }
        }
        content.exemptions(name).forEach((json ? err() : out())::println);
        content.known().unreadable().forEach(err()::println);
    }

    private static ObjectNode json(ResidencyViolation violation, String status) {
        return PolicyText.JSON
                .createObjectNode()
                .put("policy", violation.policy().residencyId())
                .put("item", violation.item().key())
                .put("partition", violation.at().name())
                .put("home", violation.isHome())
                .put("status", status);
    }
}
