package io.foreshard.cli.moves;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.Publication;
import io.foreshard.cli.policy.PolicyRecords;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.operations.actions.RequestedMoves;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that asks the executors for moves, and reports what they answer. */
@Command(
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Requested and not refused; with --wait, moved. Also if the data is at the target already.",
            "1:Refused, or another error; with --wait, also aborted.",
            "2:Wrong use.",
            "3:With --wait: no outcome within the timeout. The move continues."
        })
abstract class RequestCommand extends DeploymentCommand {

    private static final int TIMED_OUT = 3;

    /** A request may wait five minutes for its turn, and by default its copy may take as long. */
    private static final int DEFAULT_TIMEOUT_SECONDS = 600;

    @Option(
            names = "--wait",
            description = "Prints the progress, and waits until the new home serves the data or the move has failed")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long --wait waits; default: " + DEFAULT_TIMEOUT_SECONDS)
    private @Nullable Integer timeoutSeconds;

    /** Does the work of the command and returns its exit code. */
    abstract int run(EtcdClient client);

    @Override
    protected final int run() {
        if (timeoutSeconds != null && (!wait || timeoutSeconds < 1)) {
            throw wrongUse("--timeout needs --wait and at least 1 second");
        }
        checkArguments();
        try (EtcdClient client = deployment.etcd()) {
            return run(client);
        }
    }

    /** Refuses what is wrong without asking a server. */
    void checkArguments() {}

    final boolean waits() {
        return wait;
    }

    /**
     * Sends requests of one customer and reports their outcome.
     *
     * @param description what follows the word "requested" in the output
     * @return the exit code
     */
    final int request(EtcdClient client, List<MigrationRequest> requests, String description) {
        requireAllowed(client, requests);
        try (TopicReading events = deployment.reading(Topic.MIGRATION_EVENTS)) {
            boolean following = startFollowing(events, requests.get(0).getCustomerId());
            RequestedMoves moves = new RequestedMoves(wait ? this::printProgress : line -> {});
            requests.forEach(request -> moves.add(request, client));
            byte[] key = RecordKeys.ofCustomer(requests.get(0).getCustomerId());
            Publication.send(deployment, Topic.MIGRATION_REQUESTS, key, MigrationRequest.class, requests);
            printProgress("requested " + description
                    + (wait ? "; waiting for the outcome" : "; follow it with: foreshard migrations"));
            if (!following) {
                return 0;
            }
            return wait ? awaitOutcome(events, moves) : awaitAnswer(events, moves);
        }
    }

    /**
     * Ends a request that is fulfilled already, so that a script can repeat it. It fails if a move away has started. A request that still waits in an
     * executor's queue has no record, and is not seen.
     *
     * @param item one item, or a whole customer
     * @return the exit code
     */
    final int reportArrived(EtcdClient client, ItemId item, PartitionId target) {
        boolean isCustomer = item.itemId().equals(ItemId.WHOLE_CUSTOMER);
        String arrived = isCustomer
                ? "all items of " + item.customerId() + " are already at " + target
                : item + " is already at " + target;
        MigrationRecordStore records = new MigrationRecordStore(client);
        List<StoredRecord> stored = isCustomer
                ? records.ofCustomer(item.customerId())
                : records.get(item).stream().toList();
        Stream<PartitionId> ofItems = stored.stream()
                .map(StoredRecord::record)
                .filter(record -> record.state().compareTo(MigrationState.COOLDOWN) < 0)
                .map(MigrationRecord::target);
        Stream<PartitionId> ofCustomer =
                new CustomerMoveRecords(client).of(item.customerId()).map(CustomerMoveRecords.Move::target).stream();
        Optional<PartitionId> elsewhere = Stream.concat(ofItems, ofCustomer)
                .filter(next -> !next.equals(target))
                .findFirst();
        if (elsewhere.isPresent()) {
            throw new CommandFailure(
                    arrived + ", but a move to " + elsewhere.get() + " is under way; see: foreshard migrations");
        }
        out().println(VisibleText.of(arrived));
        return 0;
    }

    /** The executors would refuse these requests too, but one that is busy or stopped does not say so before this command has ended. */
    private void requireAllowed(EtcdClient client, List<MigrationRequest> requests) {
        if (requests.get(0).getTrigger() != RequestTrigger.OPERATOR
                || new PolicyRegister(client).read().names().isEmpty()) {
            return;
        }
        PolicySet policies;
        try {
            policies = new PolicyRecords(deployment).read().toPolicySet();
        } catch (CommandFailure e) {
            err().println("only the executors check the policies: " + e.getMessage());
            return;
        }
        AllowedHomes homes = new AllowedHomes(deployment.configuration().toTopology());
        List<String> refusals = new ArrayList<>();
        for (MigrationRequest request : requests) {
            ItemId item = new ItemId(request.getCustomerId(), request.getItemId());
            policies.of(item)
                    .flatMap(policy -> homes.refusalOfRequest(policy, new PartitionId(request.getTargetPartition())))
                    .ifPresent(why -> refusals.add(RequestedMoves.stays(request) + ": " + why));
        }
        if (refusals.size() == requests.size()) {
            throw new CommandFailure(String.join("\n", refusals));
        }
    }

    /** A user who may send requests but not read the events can still request a move. */
    private boolean startFollowing(TopicReading events, String customerId) {
        try {
            events.seekToEndOf(RecordKeys.ofCustomer(customerId));
            return true;
        } catch (AuthorizationException e) {
            if (wait) {
                throw e;
            }
            warnOfMissingRight(e);
            return false;
        }
    }

    private void warnOfMissingRight(KafkaException failure) {
        err().println("a refusal cannot be reported here: " + MissingRight.explain(failure, "Read"));
    }

    private int awaitAnswer(TopicReading events, RequestedMoves moves) {
        try {
            if (!moves.awaitAnswers(events)) {
                err().println("no executor has answered within " + RequestedMoves.ANSWER_TIMEOUT.toSeconds()
                        + " s: the request " + RequestedMoves.UNANSWERED);
            }
        } catch (AuthorizationException e) {
            warnOfMissingRight(e);
        }
        moves.refusals().forEach(err()::println);
        return moves.refusals().isEmpty() ? 0 : 1;
    }

    private int awaitOutcome(TopicReading events, RequestedMoves moves) {
        int seconds = timeoutSeconds == null ? DEFAULT_TIMEOUT_SECONDS : timeoutSeconds;
        boolean settled = moves.awaitOutcomes(events, Duration.ofSeconds(seconds));
        moves.failures().forEach(err()::println);
        if (!settled) {
            moves.pending().forEach(line -> err().println(line + " after " + seconds + " s"));
            err().println("the request stays in force; follow it with: foreshard migrations");
        }
        if (!moves.failures().isEmpty()) {
            return 1;
        }
        return settled ? 0 : TIMED_OUT;
    }

    private void printProgress(String line) {
        out().println(line);
        out().flush();
    }
}
