package io.foreshard.cli.policy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.cli.CheckedPlaces;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.actions.PolicyConfirmation;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.residency.RemnantScan;
import io.foreshard.workflows.residency.RemnantScan.ForbiddenRows;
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
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "violations",
        description = {
            "Looks through all stores, caches and tables for data that is where a policy forbids it, and shows what becomes of it.",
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

    @Mixin
    private CheckedPlaces checked = new CheckedPlaces();

    @Override
    protected int run() throws InterruptedException {
        ForeshardConfiguration configuration = deployment.configuration();
        PolicyRecords.Content content = new PolicyRecords(deployment).read();
        if (!name.isEmpty()) {
            var _ = content.require(name);
        }
        PolicySet policies = content.toPolicySet();
        Function<ItemId, Optional<OperatorPolicy>> policyOf = item -> policies.of(item)
                .flatMap(policy -> name.isEmpty() || policy.id().equals(name)
                        ? Optional.of(policy)
                        : policy.residencies().stream()
                                .filter(residency -> residency.id().equals(name))
                                .findFirst());
        ViolationScan scan = new ViolationScan(new AllowedHomes(configuration.toTopology()), policyOf, MAX_LISTED);
        List<AsyncPartitionStore> stores = new ArrayList<>();
        try (EtcdClient etcd = deployment.etcd()) {
            for (PartitionConfiguration partition : configuration.partitions().values()) {
                stores.add(deployment.store(partition));
            }
            Findings found = scan.run(stores, () -> true);
            Function<ResidencyViolation, String> status = found.violations().isEmpty()
                    ? violation -> ""
                    : new ViolationStatus(deployment, etcd, List.copyOf(stores), found.violations())::of;
            List<String> unknown = new ArrayList<>(content.known().doubts());
            found.unread().forEach(why -> unknown.add("not looked through: " + why));
            RemnantScan rows = findInTables(content, stores, policyOf);
            unknown.addAll(unsearched(rows));
            unknown.addAll(unadopted(content, etcd));
            List<CachedCopy> cached = storesOnly ? List.of() : findInCaches(content, policyOf, unknown::add);
            if (!storesOnly) {
                unknown.addAll(unconfirmed(etcd));
            }
            unknown.addAll(unconverted(content, etcd));
            if (json) {
                printJson(found, status, rows.forbidden(), cached, unknown);
            } else {
                printLines(found, status, rows.forbidden(), cached);
                printSummary(content, found, rows.forbidden(), cached, unknown.isEmpty());
            }
            printNotes(content);
            unknown.forEach(why -> err().println("UNKNOWN " + VisibleText.of(why)));
            return found.isClean() && rows.forbidden().isEmpty() && cached.isEmpty() && unknown.isEmpty()
                    ? 0
                    : VIOLATED;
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

    /** A database is searched only for the groups whose rows a policy may keep out of its region. */
    private RemnantScan findInTables(
            PolicyRecords.Content content,
            List<AsyncPartitionStore> stores,
            Function<ItemId, Optional<OperatorPolicy>> policyOf) {
        RemnantScan scan = new RemnantScan(policyOf, MAX_LISTED);
        Glob asked = new Glob(
                name.isEmpty()
                        ? "*"
                        : PoliciesInForce.toPolicy(content.require(name)).itemPattern());
        for (AsyncPartitionStore store : stores) {
            Region region = deployment
                    .configuration()
                    .partition(store.id())
                    .orElseThrow()
                    .region();
            List<OperatorPolicy> forbidding = restricting(content).stream()
                    .filter(policy -> !policy.allowsRegion(region))
                    .toList();
            store.tables()
                    .filter(tables -> !forbidding.isEmpty())
                    .ifPresent(tables -> scan.look(
                            store.id(),
                            region,
                            tables.remnants(),
                            group -> concern(forbidding, group) && asked.matches(group)));
        }
        return scan;
    }

    private List<String> unsearched(RemnantScan scan) {
        return Stream.concat(
                        scan.unread().stream().map(why -> "tables were not searched: " + why),
                        scan.unsearched().stream()
                                .filter(one -> !checked.excuses(one.place()))
                                .map(one -> one.at() + ": " + notSearched(one.place())))
                .toList();
    }

    /** The stores list only the rows of adopted groups. */
    private List<String> unadopted(PolicyRecords.Content content, EtcdClient etcd) {
        List<OperatorPolicy> policies = restricting(content);
        try {
            return deployment.configuration().tables().keySet().stream()
                    .filter(group -> concern(policies, group))
                    .filter(group -> new ShardMap(etcd)
                            .rule()
                            .filter(rule -> rule.tableGroups().containsKey(group))
                            .isEmpty())
                    .map(Remnant::ofUnadopted)
                    .filter(group -> !checked.excuses(group))
                    .map(ViolationsCommand::notSearched)
                    .toList();
        } catch (ControlPlaneException e) {
            return List.of("which table groups are adopted is not known: " + e.getMessage());
        }
    }

    private static String notSearched(Remnant place) {
        return place.name() + " was not searched: " + CheckedPlaces.remedy(place.kind(), List.of(place.name()));
    }

    private static boolean concern(List<OperatorPolicy> policies, String group) {
        return policies.stream().anyMatch(policy -> new Glob(policy.itemPattern()).matches(group));
    }

    /** With a name, that policy decides which items count, but wider ones may be what restricts them. */
    private static List<OperatorPolicy> restricting(PolicyRecords.Content content) {
        return content.byId().values().stream()
                .map(PoliciesInForce::toPolicy)
                .filter(OperatorPolicy::restricts)
                .toList();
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

    /** An empty array has to mean that nothing is left, so each doubt is an entry too. */
    private void printJson(
            Findings found,
            Function<ResidencyViolation, String> status,
            List<ForbiddenRows> rows,
            List<CachedCopy> cached,
            List<String> unknown) {
        ArrayNode all = PolicyText.JSON.createArrayNode();
        found.violations().forEach(violation -> all.add(json(violation, status.apply(violation))));
        rows.forEach(one -> all.add(
                json(one.policy().residencyId(), one.item().key(), one.at().name(), statusOf(one))));
        cached.forEach(copy -> all.add(json(copy.policy(), copy.item().key(), copy.place(), CACHED)));
        unknown.forEach(why -> all.add(json("", "", "", "UNKNOWN " + why)));
        out().println(all.toPrettyString());
    }

    private void printLines(
            Findings found,
            Function<ResidencyViolation, String> status,
            List<ForbiddenRows> rows,
            List<CachedCopy> cached) {
        found.violations()
                .forEach(one ->
                        printLine(one.item(), one.at().name(), one.policy().residencyId(), status.apply(one)));
        rows.forEach(one ->
                printLine(one.item(), one.at().name(), one.policy().residencyId(), VisibleText.of(statusOf(one))));
        cached.forEach(copy -> printLine(copy.item(), copy.place(), copy.policy(), CACHED));
    }

    private void printLine(ItemId item, String place, String policy, String status) {
        out().println(VisibleText.of(item) + "\t" + place + "\t" + VisibleText.of(policy) + "\t" + status);
    }

    private static String statusOf(ForbiddenRows rows) {
        return "stays in " + rows.place().name() + ": " + rows.place().kind().remedy();
    }

    private void printSummary(
            PolicyRecords.Content content,
            Findings found,
            List<ForbiddenRows> rows,
            List<CachedCopy> cached,
            boolean isCertain) {
        String doubt = found.unread().isEmpty() ? ", as far as it could look" : ", as far as partitions have answered";
        String others = rows.isEmpty() && cached.isEmpty() ? "" : ", not counting the data below";
        restricting(content).stream()
                .filter(policy -> name.isEmpty() || policy.id().equals(name))
                .forEach(policy -> out().println(found.counts()
                                .getOrDefault(policy.id(), Count.NONE)
                                .of(policy.id())
                        + (isCertain ? "" : doubt)
                        + others));
        if (!rows.isEmpty()) {
            out().println("customers with rows outside their table group where they are forbidden: "
                    + rows.stream()
                            .map(one -> one.item().customerId())
                            .distinct()
                            .count());
        }
        if (!cached.isEmpty()) {
            out().println("copies in caches where they are forbidden: " + cached.size());
        }
    }

    private void printNotes(PolicyRecords.Content content) {
        content.exemptions(name).forEach((json ? err() : out())::println);
        content.known().unreadable().forEach(err()::println);
    }

    private static ObjectNode json(ResidencyViolation violation, String status) {
        return json(
                        violation.policy().residencyId(),
                        violation.item().key(),
                        violation.at().name(),
                        status)
                .put("home", violation.isHome());
    }

    private static ObjectNode json(String policy, String item, String place, String status) {
        return PolicyText.JSON
                .createObjectNode()
                .put("policy", policy)
                .put("item", item)
                .put("partition", place)
                .put("home", false)
                .put("status", status);
    }
}
