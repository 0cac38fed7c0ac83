package io.foreshard.cli.moves;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.policy.PolicyRecords;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.homes.EvacuationRegister.Progress;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.ResidencyConflicts;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.StoreGate;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.evacuation.Removal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description = "Stops migrations into a partition. What is there stays, unless --evacuate is given.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Done; with --evacuate, the partition can be removed.",
            "1:An error.",
            "2:Wrong use.",
            "3:With --evacuate: not empty within the timeout. The evacuation continues.",
            "4:With --evacuate: all customers have left, but the database has rows that no move takes along, or may have them."
        })
public final class DrainCommand extends DeploymentCommand {

    private static final int TIMED_OUT = 3;
    private static final int ROWS_REMAIN = 4;
    private static final Duration POLL = Duration.ofSeconds(1);

    @Parameters(paramLabel = "PARTITION")
    private String partition = "";

    @Option(
            names = "--evacuate",
            description =
                    "Also has the executors move everything out of it, and prints the progress until it can be removed."
                            + " They continue if this command is interrupted")
    private boolean evacuate;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long --evacuate prints the progress; 0 looks once. Default: to the end")
    private @Nullable Integer timeoutSeconds;

    @Option(
            names = "--abandon",
            paramLabel = "TABLE",
            split = ",",
            description = "With --evacuate: the tables whose remaining rows you have copied or do not need")
    private List<String> abandoned = new ArrayList<>();

    @Option(names = "--end", description = "Allows migrations into it again, and ends an evacuation")
    private boolean end;

    @Mixin
    private AuthorOptions author = new AuthorOptions();

    @Override
    protected int run() throws InterruptedException {
        if (evacuate && end) {
            throw wrongUse("--end ends an evacuation too; leave --evacuate out");
        }
        if (timeoutSeconds != null && (!evacuate || timeoutSeconds < 0)) {
            throw wrongUse("--timeout needs --evacuate and no negative value");
        }
        if (!abandoned.isEmpty() && !evacuate) {
            throw wrongUse("--abandon needs --evacuate");
        }
        try (EtcdClient client = deployment.etcd()) {
            ControlKeys keys = new ControlKeys(client, author.author().name());
            // The drain of a partition that was removed can still be ended.
            PartitionId id = end && keys.read().isDraining(new PartitionId(partition))
                    ? new PartitionId(partition)
                    : Deployment.known(deployment.configuration(), partition);
            if (evacuate) {
                try (AsyncPartitionStore store = deployment.store(
                        deployment.configuration().partition(id).orElseThrow())) {
                    requireNotRefused(store);
                    return evacuate(client, store);
                }
            }
            if (end) {
                keys.endDrain(id);
            } else {
                keys.drain(id, author.author().reason());
            }
            new EvacuationRegister(client).forgetProgress(id);
            out().println(
                            end
                                    ? "migrations into " + id + " are allowed"
                                    : "nothing migrates into " + id + "; end it with --end");
            return 0;
        }
    }

    /** The store is not needed before the evacuation ends, which may take hours. A refusal should not wait for that, but an outage may be over by then. */
    private void requireNotRefused(AsyncPartitionStore store) {
        try {
            var _ = store.stamps().prove();
        } catch (StoreException e) {
            if (e.getCause() instanceof StoreGate.Closed) {
                throw e;
            }
            err().println("WARNING " + VisibleText.of(String.valueOf(e.getMessage())));
        }
    }

    private int evacuate(EtcdClient client, AsyncPartitionStore store) throws InterruptedException {
        PartitionId id = store.id();
        ControlKeys keys = new ControlKeys(client, author.author().name());
        OperatorControls controls = keys.read();
        if (!controls.evacuating().contains(id)) {
            requireOtherHomes(id, controls);
            new EvacuationRegister(client).forgetProgress(id);
            keys.evacuate(id, author.author().reason());
        }
        print("evacuating " + id + "; the executors continue if you interrupt this, until: foreshard drain " + id
                + " --end");
        return follow(client, store);
    }

    /** An evacuation that cannot end would still take the partition out of the default rule. */
    private void requireOtherHomes(PartitionId id, OperatorControls controls) {
        ForeshardConfiguration configuration = deployment.configuration();
        Predicate<PartitionId> stays = other -> !other.equals(id) && !controls.isDraining(other);
        if (configuration.partitions().keySet().stream().noneMatch(stays)) {
            throw new CommandFailure("no other partition could take the customers of " + id + "; nothing was changed");
        }
        AllowedHomes homes = new AllowedHomes(configuration.toTopology());
        List<PartitionId> staying =
                configuration.partitions().keySet().stream().filter(stays).toList();
        new ResidencyConflicts(new PolicyRecords(deployment).read().toPolicySet(), homes)
                .among(staying)
                .filter(group -> group.stream().allMatch(policy -> homes.allows(policy, id)))
                .findFirst()
                .ifPresent(group -> {
                    throw new CommandFailure("policy "
                            + group.stream().map(OperatorPolicy::id).collect(Collectors.joining(" with "))
                            + " allows no other partition than " + id
                            + " that is not drained; change the policy or add a partition first. Nothing was changed");
                });
    }

    private int follow(EtcdClient client, AsyncPartitionStore store) throws InterruptedException {
        long startedNanos = System.nanoTime();
        String printed = "";
        while (true) {
            Optional<String> state = state(client, store);
            if (state.isEmpty()) {
                return conclude(client, store);
            }
            if (!state.get().equals(printed)) {
                printed = state.get();
                print(store.id() + ": " + VisibleText.of(printed));
            }
            if (timeoutSeconds != null
                    && System.nanoTime() - startedNanos >= TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
                return TIMED_OUT;
            }
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
    }

    /** No executor does anything about the rows that remain, so waiting would not help. */
    private int conclude(EtcdClient client, AsyncPartitionStore store) {
        List<Remnant> remaining = Removal.remainingRows(
                store,
                deployment.configuration().tables().keySet(),
                new ShardMap(client).rule().orElseThrow());
        List<Remnant> unconfirmed = remaining.stream()
                .filter(place -> !abandoned.contains(place.name()))
                .toList();
        if (unconfirmed.isEmpty()) {
            String state = remaining.isEmpty()
                    ? " is empty and can be removed"
                    : " can be removed, and the rows of " + names(remaining) + " are lost with it";
            print(store.id() + state + ": take it out of foreshard.yaml, and restart sidecars, executors and jobs");
            return 0;
        }
        unconfirmed.forEach(place -> print(store.id() + ": " + VisibleText.of(describe(place))));
        print(store.id()
                + " is not empty, although all customers have left. Run this command again when that is settled,"
                + " or give those rows up with --abandon " + names(remaining));
        return ROWS_REMAIN;
    }

    private static String names(List<Remnant> places) {
        return VisibleText.of(
                String.join(",", places.stream().map(Remnant::name).distinct().toList()));
    }

    private static String describe(Remnant place) {
        String remedy = place.kind() == Remnant.Kind.ROWS
                ? "no move takes them along; copy those that you need, and delete them here"
                : place.kind().remedy();
        return place.name() + (place.kind().isSeen() ? " still has rows: " : " may still have rows: ") + remedy;
    }

    /** Empty once Foreshard has moved all that it can. That is checked here, and not taken from an executor's report, which may be old. */
    private Optional<String> state(EtcdClient client, AsyncPartitionStore store) {
        if (!new ControlKeys(client).read().evacuating().contains(store.id())) {
            throw new CommandFailure("the evacuation of " + store.id() + " was ended by somebody else");
        }
        Optional<Progress> progress = new EvacuationRegister(client).progress(store.id());
        if (progress.isEmpty()) {
            return Optional.of("waiting for an executor to take it out of the default rule");
        }
        if (progress.get().left() > 0 || !progress.get().obstacles().isEmpty()) {
            return Optional.of(describe(progress.get()));
        }
        return Removal.obstacle(client, store).map(obstacle -> "not removable yet; " + obstacle);
    }

    private static String describe(Progress progress) {
        List<String> parts = new ArrayList<>();
        if (progress.left() > 0) {
            parts.add(String.format(
                    Locale.ROOT, "%,d of %,d customers moved", progress.total() - progress.left(), progress.total()));
            // The pace so far says nothing about how long an obstacle lasts.
            progress.timeLeft()
                    .filter(time -> progress.obstacles().isEmpty())
                    .ifPresent(time -> parts.add("about " + roughly(time) + " left"));
        }
        if (!progress.obstacles().isEmpty()) {
            parts.add("held up by: " + String.join("; ", progress.obstacles()));
        }
        return String.join(", ", parts);
    }

    private static String roughly(Duration time) {
        return time.toMinutes() < 2 ? Math.max(1, time.toSeconds()) + " s" : time.toMinutes() + " min";
    }

    private void print(String line) {
        out().println(line);
        out().flush();
    }
}
