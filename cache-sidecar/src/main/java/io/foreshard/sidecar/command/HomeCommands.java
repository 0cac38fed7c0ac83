package io.foreshard.sidecar.command;

import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.partitions.tables.CustomerLookUps;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeMap;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * For applications that access the partitions themselves: FORESHARD.SIGNUP gives a new customer a home, FORESHARD.HOME says where an
 * item's home is, and FORESHARD.ACCESS logs what they did there. All take every spelling of a table group's customer for the same customer. Thread-safe.
 */
public final class HomeCommands {

    private static final LimitedLog LOOK_UP_FAILURES =
            LimitedLog.oncePer(Duration.ofSeconds(10), LoggerFactory.getLogger(HomeCommands.class));

    private final KeySpace keys;
    private final HomeMap map;
    private final Partitions partitions;
    private final Spelling spelling;
    private final TableHomes tableHomes;
    private final Report report;

    /**
     * Where a partition is, without secrets.
     *
     * @param tls whether Foreshard's services reach it with verified TLS, as applications then should
     */
    public record Address(String region, String host, int port, String database, boolean tls) {}

    /** What applications have to know of the partitions. */
    @FunctionalInterface
    public interface Partitions {
        Optional<Address> addressOf(PartitionId partition);

        /** Returns why an application should not use the server that it has reached, as the rest of a sentence that begins with the partition. */
        default Optional<String> objectionTo(PartitionId partition, String incarnation) {
            return Optional.empty();
        }

        /** Returns whether the partition's store has been examined, so that the lack of an objection is a consent. */
        default boolean isExamined(PartitionId partition) {
            return true;
        }

        /** Returns the certificates of the partition's private authority in PEM, or none if the usual authorities are trusted. */
        default List<String> authoritiesOf(PartitionId partition) {
            return List.of();
        }

        /** See {@link CustomerLookUps#find}. */
        default CompletableFuture<Set<String>> find(CustomerLookUps.Query query, boolean isAboutToCreate) {
            throw new IllegalArgumentException("no table group has lookUps");
        }
    }

    /**
     * Returns an item as the shard map spells it. Plain numbers, UUIDs in their standard form and most words in lower case need no check. For any other id the
     * nearest PostgreSQL partition that answers is asked, and the spelling is remembered for ten minutes.
     */
    @FunctionalInterface
    public interface Spelling {
        CompletableFuture<ItemId> of(ItemId item);
    }

    /** Finds homes for customers of table groups who have no rows yet. */
    @FunctionalInterface
    public interface TableHomes {

        /** The customer's home, which is near this region if the customer is new. */
        CompletableFuture<Home> signUp(ItemId item);

        /** The home that the map names, unless a policy forbids it and the customer is new. */
        default CompletableFuture<Home> allowedHome(ItemId item, Home named) {
            return CompletableFuture.completedFuture(named);
        }
    }

    /** Takes what applications do. */
    @FunctionalInterface
    public interface Report {

        /** Logs an access that an application made at this home. */
        void accessed(Key key, boolean write, Home home, long micros);

        /** Notes that an application has asked for a home in this table group, and therefore follows its customers. It must not block. */
        default void askedForHome(String group) {}
    }

    public HomeCommands(
            KeySpace keys,
            HomeMap map,
            Partitions partitions,
            Spelling spelling,
            TableHomes tableHomes,
            Report report) {
        this.keys = keys;
        this.map = map;
        this.partitions = partitions;
        this.spelling = spelling;
        this.tableHomes = tableHomes;
        this.report = report;
    }

    public KeySpace keys() {
        return keys;
    }

    /** Returns an item's home and its address, by name, to an application. */
    public CompletableFuture<Map<String, Object>> locate(ItemId item) {
        noteQuestion(item);
        return locate(item, 0);
    }

    private void noteQuestion(ItemId item) {
        if (keys.tableGroups().contains(item.itemId())) {
            report.askedForHome(item.itemId());
        }
    }

    /** A tool such as {@code foreshard import} sends CLIENT NO-TOUCH ON, and its questions say nothing about the application. */
    private void noteQuestion(ItemId item, ClientSession session) {
        if (session.isDemand()) {
            noteQuestion(item);
        }
    }

    /** @param minEpoch the map is read anew if it knows only older homes; the answer may still be older */
    private CompletableFuture<Map<String, Object>> locate(ItemId item, long minEpoch) {
        return spelling.of(item)
                .thenCompose(spelled -> homeOf(spelled, minEpoch))
                .thenApply(this::describe);
    }

    private CompletableFuture<Home> homeOf(ItemId spelled, long minEpoch) {
        return map.confirmed(spelled, minEpoch).thenCompose(home -> tableHomes.allowedHome(spelled, home));
    }

    /** As {@link #locate} or {@link #signUp}, for a request that a proxy is about to forward. Its first attempt is logged, without a latency. */
    CompletableFuture<Map<String, Object>> route(ItemId item, ForwardingRoutes.Question question) {
        noteQuestion(item);
        return spelling.of(item)
                .thenCompose(spelled -> (question.signUp() ? firstHome(spelled) : homeOf(spelled, 0))
                        .thenApply(home -> {
                            Map<String, Object> fields = describe(home);
                            fields.put("customer", spelled.customerId());
                            fields.put("found", true);
                            if (question.attempt() == 1) {
                                report.accessed(Key.of(spelled), question.write(), home, 0);
                            }
                            return fields;
                        }));
    }

    /** While a sign-up waits, the customer's first rows can go to the present home: the sign-up moves them along, or the fence refuses them. */
    private CompletableFuture<Home> firstHome(ItemId spelled) {
        return tableHomes.signUp(spelled).exceptionallyCompose(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause instanceof HomeException waiting && waiting.reason() == Routing.Reason.MOVING
                    ? map.confirmed(spelled, 0)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    /** Completes when the item has a newer home than the one that is known now, or after the pause. */
    CompletableFuture<Home> awaitMove(ItemId item, Duration pause) {
        return spelling.of(item)
                .thenCompose(spelled -> map.refresh(spelled, 0).thenCompose(known -> {
                    CompletableFuture<Home> moved = map.awaitHome(spelled, known.epoch() + 1);
                    // The watch may have missed the move, so the map is read as well.
                    Callbacks.onSuccess(map.refresh(spelled, known.epoch() + 1), read -> {
                        if (read.epoch() > known.epoch()) {
                            moved.complete(read);
                        }
                    });
                    return moved.completeOnTimeout(known, pause.toMillis(), TimeUnit.MILLISECONDS);
                }));
    }

    /** As {@link #locate}, after a new customer has got a home near this region. */
    public CompletableFuture<Map<String, Object>> signUp(ItemId item) {
        return spelling.of(item).thenCompose(tableHomes::signUp).thenApply(this::describe);
    }

    Plan signUp(Arguments arguments) throws CommandException {
        if (KeyRules.spelledBy(arguments.bytes(1).array()).isEmpty()) {
            throw new CommandException("ERR expected customerId:tableGroup");
        }
        ItemId item = item(arguments);
        noteQuestion(item, arguments.session());
        return new Plan.Inquiry(() -> signUp(item).thenApply(HomeCommands::pairs));
    }

    private Map<String, Object> describe(Home home) {
        if (home.partition().equals(ErasureRegister.CLOSED)) {
            throw HomeException.beingErased();
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("partition", home.partition().name());
        fields.put("epoch", home.epoch());
        Address address = partitions.addressOf(home.partition()).orElse(null);
        if (address != null) {
            fields.put("region", address.region());
            fields.put("host", address.host());
            fields.put("port", address.port());
            fields.put("database", address.database());
            fields.put("sslmode", address.tls() ? "verify-full" : "prefer");
        }
        return fields;
    }

    Plan home(Arguments arguments) throws CommandException {
        if (arguments.count() > 3) {
            throw new CommandException(Arguments.SYNTAX);
        }
        ItemId item = item(arguments);
        long minEpoch = arguments.count() > 2 ? arguments.integer(2) : 0;
        noteQuestion(item, arguments.session());
        return new Plan.Inquiry(() -> locate(item, minEpoch).thenApply(HomeCommands::pairs));
    }

    /** Fails if several customers have the value. A caller that took it for unknown would find one of them in its own database. */
    CompletableFuture<Optional<String>> customerOf(CustomerLookUps.Query query, boolean isAboutToCreate) {
        return partitions.find(query, isAboutToCreate).handle((customers, failure) -> {
            if (failure != null) {
                LOOK_UP_FAILURES.warn(
                        "a value of {} could not be looked up: {}", query, String.valueOf(failure.getMessage()));
                throw HomeException.notLookedUp();
            }
            if (customers.size() > 1) {
                throw HomeException.ambiguous(query.toString());
            }
            return customers.stream().findAny();
        });
    }

    Plan find(Arguments arguments) throws CommandException {
        boolean isFresh = arguments.count() == 4 && arguments.word(3).equals("fresh");
        if (arguments.count() > 3 && !isFresh) {
            throw new CommandException(Arguments.SYNTAX);
        }
        ItemId column = KeyRules.spelledBy(arguments.bytes(1).array())
                .orElseThrow(() -> new CommandException("ERR expected table.column:tableGroup"));
        var query = new CustomerLookUps.Query(
                column.itemId(), column.customerId(), arguments.bytes(2).utf8());
        return new Plan.Inquiry(() -> {
            try {
                return customerOf(query, isFresh)
                        .thenApply(
                                customer -> customer.<Reply>map(Reply.Bulk::of).orElse(Reply.NULL));
            } catch (IllegalArgumentException e) {
                return CompletableFuture.failedFuture(HomeException.refused(String.valueOf(e.getMessage())));
            }
        });
    }

    Plan authority(Arguments arguments) throws CommandException {
        try {
            return new Plan.Answer(new Reply.Array(partitions.authoritiesOf(partition(arguments)).stream()
                    .<Reply>map(Reply.Bulk::of)
                    .toList()));
        } catch (UncheckedIOException e) {
            throw new CommandException("TRYAGAIN the partition's tls.caFile cannot be read");
        }
    }

    private static PartitionId partition(Arguments arguments) throws CommandException {
        try {
            return new PartitionId(arguments.bytes(1).utf8());
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR expected the name of a partition");
        }
    }

    Plan server(Arguments arguments) throws CommandException {
        PartitionId partition = partition(arguments);
        Optional<String> objection =
                partitions.objectionTo(partition, arguments.bytes(2).utf8());
        if (objection.isPresent()) {
            throw new CommandException("TRYAGAIN partition " + partition + " " + objection.get());
        }
        if (!partitions.isExamined(partition)) {
            throw new CommandException("ERR partition " + partition + " could not be examined yet");
        }
        return new Plan.Answer(Reply.OK);
    }

    private static Reply pairs(Map<String, Object> fields) {
        return Replies.pairs(fields, text -> Reply.Bulk.of(text.toString()));
    }

    Plan access(Arguments arguments) throws CommandException {
        ItemId item = item(arguments);
        boolean write = arguments.word(2).equals("write");
        long micros = arguments.integer(3);
        if (micros < 0 || (!write && !arguments.word(2).equals("read"))) {
            throw new CommandException(Arguments.SYNTAX);
        }
        if (arguments.session().isDemand()) {
            Callbacks.onSuccess(
                    spelling.of(item),
                    spelled -> Callbacks.onSuccess(
                            map.locate(spelled), home -> report.accessed(Key.of(spelled), write, home, micros)));
        }
        return new Plan.Answer(Reply.OK);
    }

    /** The item that a client's key stands for. */
    public ItemId itemOf(int database, byte[] key) {
        return keys.itemOf(database, key);
    }

    private ItemId item(Arguments arguments) throws CommandException {
        Key accepted = arguments.key(1);
        return KeyRules.spelledBy(arguments.bytes(1).array()).isEmpty()
                ? accepted.item()
                : itemOf(arguments.session().database(), arguments.bytes(1).array());
    }
}
