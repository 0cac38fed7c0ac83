package io.foreshard.cli.erase;

import io.foreshard.cli.CheckedPlaces;
import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Confirmation;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Servers;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.erasure.ErasurePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Asks, erases a customer, and prints the record. Only the record goes to the standard output. */
@Command(
        name = "erase",
        description = {
            "Erases a customer from all stores, table groups, caches, etcd and the jobs, and prints a record of what was"
                    + " erased, what expires and what stays.",
            "The customer is refused for some seconds, and is empty afterwards. If the command is interrupted, the"
                    + " customer stays refused until you run it again."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Erased, and nothing is left.",
            "1:An error.",
            "2:Wrong use.",
            "3:No store knew this id, so check its spelling. Caches and jobs have forgotten it.",
            "4:Something is left or may be, or a job has not answered. The record says what to do before you run it again."
        },
        footer = "%nExample: foreshard erase anna --yes --json > erasure.json")
public final class EraseCommand extends DeploymentCommand {

    private static final int UNKNOWN_CUSTOMER = 3;
    private static final int INCOMPLETE = 4;
    private static final int MAX_TIMEOUT_SECONDS = 600;

    @Parameters(paramLabel = "CUSTOMER", description = "The customer's id, which is no pattern")
    private String customer = "";

    @Option(names = "--yes", description = "Do not ask first")
    private boolean yes;

    @Option(names = "--json", description = "Print the record as JSON")
    private boolean json;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for each of executors, sidecars and jobs; default: ${DEFAULT-VALUE}")
    private long timeoutSeconds = 10;

    @Option(
            names = "--jobs-gone",
            paramLabel = "JOB",
            split = ",",
            description = "The analyzer, the planner or both will never run again, and their checkpoints are deleted")
    private List<String> goneJobs = new ArrayList<>();

    @Mixin
    private CheckedPlaces checked = new CheckedPlaces();

    @Override
    protected int run() throws InterruptedException {
        ItemId.violation(customer, ItemId.WHOLE_CUSTOMER).ifPresent(why -> {
            throw wrongUse("CUSTOMER must be the id of one customer, without an item: " + VisibleText.of(why));
        });
        if (timeoutSeconds < 1 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
            throw wrongUse("--timeout " + timeoutSeconds + ": expected 1 to " + MAX_TIMEOUT_SECONDS);
        }
        if (!JobQueries.JOBS.stream().map(JobQueries::nameOf).toList().containsAll(goneJobs)) {
            throw wrongUse(
                    "--jobs-gone " + VisibleText.of(String.join(",", goneJobs)) + ": expected analyzer or planner");
        }
        try (Servers servers = new Servers(deployment.configuration(), deployment.region())) {
            ErasureRun erasure = new ErasureRun(deployment, servers, customer, Duration.ofSeconds(timeoutSeconds));
            if (!yes) {
                confirm(plan(erasure));
            }
            // A conversion that ends during the erasure can give the customer further keys, so this is asked before.
            Optional<String> missed = missedKeys(servers);
            // The question may have waited for long, so the plan is made again.
            ErasureRecord record = perform(erasure, plan(erasure), missed);
            if (json) {
                out().println(OperationsJson.text(record));
            } else {
                record.print(out());
            }
            if (!record.complete()) {
                return INCOMPLETE;
            }
            return record.known() ? 0 : UNKNOWN_CUSTOMER;
        }
    }

    private Optional<String> missedKeys(Servers servers) {
        try {
            return KeyStep.doubtAbout(customer, servers.etcd())
                    .or(() -> operationIdsLeft(servers))
                    .map(VisibleText::of);
        } catch (ControlPlaneException | StoreException e) {
            throw new CommandFailure("nothing was changed: " + e.getMessage(), e);
        }
    }

    /** A backup of release 0.6 brings them back, with the names of keys and replies. */
    private Optional<String> operationIdsLeft(Servers servers) {
        return deployment.configuration().partitions().keySet().stream()
                .filter(id -> !servers.store(id).operationIds().areGone())
                .findFirst()
                .map(id -> "partition " + id + " may hold operation ids of release 0.6; run foreshard init");
    }

    private static ErasurePlan plan(ErasureRun erasure) {
        try {
            return erasure.plan();
        } catch (StoreException | ControlPlaneException | OperationException | KafkaException e) {
            throw new CommandFailure("nothing was changed: " + e.getMessage(), e);
        }
    }

    private ErasureRecord perform(ErasureRun erasure, ErasurePlan plan, Optional<String> missedKeys)
            throws InterruptedException {
        try {
            return erasure.perform(plan, checked::excuses, goneJobs, missedKeys);
        } catch (StoreException | ControlPlaneException | OperationException | KafkaException | CommandFailure e) {
            throw new CommandFailure(
                    "the erasure has not ended: " + e.getMessage()
                            + "\nThe customer may be refused until you run this command again.",
                    e);
        }
    }

    private void confirm(ErasurePlan plan) {
        err().println(VisibleText.of(consequences(plan)));
        if (!Confirmation.isGiven(err(), "Type the customer's id to continue: ", customer)) {
            throw new CommandFailure(
                    "nothing was changed: that was not the customer's id; --yes erases without asking");
        }
    }

    private String consequences(ErasurePlan plan) {
        if (!plan.isKnown()) {
            return "No store knows a customer " + customer + ". This erases what caches and jobs have under that id.";
        }
        List<String> parts = new ArrayList<>();
        plan.scope().items().ifPresent(home -> parts.add("all its keys"));
        new TreeSet<>(plan.scope().groups().keySet())
                .forEach(group -> parts.add("its rows in the table group " + group));
        return "This erases customer " + customer + " in all regions, with " + String.join(" and ", parts)
                + ". It cannot be undone.";
    }
}
