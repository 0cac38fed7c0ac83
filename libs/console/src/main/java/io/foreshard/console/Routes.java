package io.foreshard.console;

import io.foreshard.console.Route.Call;
import io.foreshard.console.Route.Kind;
import io.foreshard.console.Route.Parameter;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.operations.Operations;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.actions.ActionResult;
import io.foreshard.operations.actions.Author;
import io.foreshard.operations.actions.Policy;
import io.foreshard.operations.demand.AnomalyList;
import io.foreshard.operations.demand.AnomalyList.Rank;
import io.foreshard.operations.demand.ScoreRanking;
import io.foreshard.operations.explain.Explanation;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.LiveMoves;
import io.foreshard.operations.status.Overview;
import io.foreshard.operations.status.Status;
import io.foreshard.runtime.VisibleText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations of the API. Ids are parameters and never part of a path, because they may contain slashes and dots. */
final class Routes {

    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);

    private static final int DEFAULT_HISTORY = 100;

    /** The answer is built in the executor's heap. The command line has a higher limit. */
    private static final int MAX_HISTORY = 1_000;

    private static final Parameter CUSTOMER = new Parameter("customer", true, "The customer's id");
    private static final Parameter ITEM =
            new Parameter("item", true, "The item's id, without the customer; * for the whole customer");
    private static final Parameter SUBJECT = new Parameter("customer", true, "The customer's id, or CUSTOMER:ITEM");
    private static final Parameter ONLY_CUSTOMER =
            new Parameter("customer", false, "Only this customer, or CUSTOMER:ITEM");
    private static final Parameter ONLY_ITEM = new Parameter("item", false, "Only this item of the customer");
    private static final Parameter SINCE =
            new Parameter("since", false, "From when on (UTC): " + TimeText.FORMS + "; by default 24h");
    private static final Parameter UNTIL =
            new Parameter("until", false, "Up to when, in the same forms; by default now");
    private static final Parameter LIMIT = new Parameter(
            "limit", false, "How many of the latest moves, up to " + MAX_HISTORY + "; by default " + DEFAULT_HISTORY);
    private static final Parameter RANK =
            new Parameter("rank", false, "Which anomalies come first: latest (the default), or excess for the largest");
    private static final Parameter REGION = new Parameter("region", false, "The region; by default all regions");
    private static final Parameter NAME =
            new Parameter("name", false, "The name of a pause of all regions, which only a resume with this name ends");
    private static final Parameter REASON = new Parameter("reason", true, "Why you do this, for other operators");
    private static final Parameter BY = new Parameter(
            "by", false, "Your name. It is required without tokens, and ignored with them: the token names the user");

    private Routes() {}

    static List<Route> of(Operations operations) {
        return List.of(
                new Route(
                        Kind.IMMEDIATE,
                        "session",
                        "Returns your name and role, and the executor that answers",
                        List.of(),
                        Session.class,
                        false,
                        Call::session),
                question(
                        "status",
                        "Returns the health of every part, as 'foreshard status' does",
                        Status.class,
                        call -> operations.status()),
                question(
                        "overview",
                        "Returns the regions, the moves between them, and the benefit",
                        Overview.class,
                        call -> operations.overview()),
                question(
                        "explain",
                        "Explains where a customer lives and why, as 'foreshard explain' does",
                        Explanation.class,
                        call -> {
                            Subject subject = Subject.of(call.get(SUBJECT), call);
                            return operations.explain(subject.customer(), subject.item());
                        },
                        SUBJECT,
                        ONLY_ITEM),
                question(
                        "anomalies",
                        "Returns the latest or largest anomalies of all customers, and the alarms of regions",
                        AnomalyList.class,
                        call -> operations.anomalies(rank(call)),
                        RANK),
                question(
                        "scores",
                        "Returns the items with the highest mobility scores",
                        ScoreRanking.class,
                        call -> operations.scores()),
                question(
                        "moves",
                        "Returns the moves that are under way or cooling down",
                        LiveMoves.class,
                        call -> operations.moves()),
                question(
                        "history",
                        "Returns past moves, as 'foreshard history' does",
                        History.class,
                        call -> operations.history(filter(call, Instant.now())),
                        ONLY_CUSTOMER,
                        ONLY_ITEM,
                        SINCE,
                        UNTIL,
                        LIMIT),
                new Route(
                        Kind.QUESTION,
                        "policies",
                        "Returns the placement policies in force",
                        List.of(),
                        Policy.class,
                        true,
                        call -> operations.policies()),
                onItem("hold", "Keeps an item at its home until it is released", operations::hold),
                onItem("release", "Ends the hold of an item", operations::release),
                onItem("cancel", "Aborts the migration of an item unless it is committed", operations::cancel),
                onItem("reverse", "Moves an item back to its former home", operations::reverse),
                onPause(
                        "pause",
                        "Pauses the migrations of one region or of all",
                        operations::pause,
                        operations::pauseNamed),
                onPause("resume", "Ends a pause", operations::resume, operations::resumeNamed));
    }

    private static <R extends Record> Route question(
            String name, String summary, Class<R> answer, Function<Call, R> handler, Parameter... parameters) {
        return new Route(Kind.QUESTION, name, summary, List.of(parameters), answer, false, handler::apply);
    }

    private static Route onItem(String name, String summary, BiFunction<ItemId, Author, ActionResult> action) {
        List<Parameter> parameters = List.of(CUSTOMER, ITEM, REASON, BY);
        return new Route(Kind.ACTION, name, summary, parameters, ActionResult.class, false, call -> {
            ItemId item = new ItemId(call.get(CUSTOMER), call.get(ITEM));
            Author author = author(call);
            return logged(name + " " + item, author, () -> action.apply(item, author));
        });
    }

    private interface RegionAction {
        ActionResult apply(@Nullable Region region, Author author);
    }

    private static Route onPause(
            String name, String summary, RegionAction action, BiFunction<String, Author, ActionResult> namedAction) {
        return new Route(
                Kind.ACTION, name, summary, List.of(REGION, NAME, REASON, BY), ActionResult.class, false, call -> {
                    Region region = call.find(REGION).map(Region::new).orElse(null);
                    String pause = call.find(NAME).orElse(null);
                    Author author = author(call);
                    if (pause != null) {
                        if (region != null) {
                            throw new IllegalArgumentException(
                                    "a pause with a name applies to all regions; leave out 'region'");
                        }
                        return logged(name + " named " + pause, author, () -> namedAction.apply(pause, author));
                    }
                    String subject = region == null ? "all regions" : region.name();
                    return logged(name + " " + subject, author, () -> action.apply(region, author));
                });
    }

    private static Author author(Call call) {
        String reason = call.get(REASON);
        if (reason.isBlank()) {
            throw new IllegalArgumentException("the parameter 'reason' is empty");
        }
        String user = call.session().user();
        if (user != null) {
            return new Author(user, reason);
        }
        return new Author(
                call.find(BY)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "the parameter 'by' is missing; without tokens, give your name with each action")),
                reason);
    }

    /** The request is logged first, so that the log has it even if the executor dies during the action. */
    private static ActionResult logged(String what, Author author, Supplier<ActionResult> action) {
        String request = VisibleText.of("'" + what + "' by " + author.name());
        LOG.info("action {}, because: {}", request, VisibleText.of(author.reason()));
        try {
            return action.get();
        } catch (RuntimeException e) {
            LOG.info("action {} has failed: {}", request, VisibleText.of(String.valueOf(e.getMessage())));
            throw e;
        }
    }

    /** What a question is about. As on the command line, the item may also follow the customer after a colon. */
    private record Subject(String customer, @Nullable String item) {

        static Subject of(String customer, Call call) {
            Optional<String> item = call.find(ONLY_ITEM);
            if (item.isPresent() || !customer.contains(":")) {
                return new Subject(customer, item.orElse(null));
            }
            ItemId id = ItemId.parse(customer);
            return new Subject(id.customerId(), id.itemId());
        }
    }

    private static History.Filter filter(Call call, Instant now) {
        if (call.find(ONLY_ITEM).isPresent() && call.find(ONLY_CUSTOMER).isEmpty()) {
            throw new IllegalArgumentException("the parameter 'item' needs the parameter 'customer'");
        }
        Optional<Subject> subject = call.find(ONLY_CUSTOMER).map(customer -> Subject.of(customer, call));
        return new History.Filter(
                subject.map(Subject::customer).orElse(null),
                subject.map(Subject::item).orElse(null),
                time(SINCE, call.find(SINCE).orElse("24h"), now),
                call.find(UNTIL).map(text -> time(UNTIL, text, now)).orElse(null),
                call.find(LIMIT).map(Routes::limit).orElse(DEFAULT_HISTORY));
    }

    private static Instant time(Parameter parameter, String text, Instant now) {
        try {
            return TimeText.parse(text, now);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(parameter.name() + " " + e.getMessage(), e);
        }
    }

    private static int limit(String text) {
        int limit = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
        if (limit < 1 || limit > MAX_HISTORY) {
            throw new IllegalArgumentException("limit '" + text + "': expected 1 to " + MAX_HISTORY);
        }
        return limit;
    }

    private static Rank rank(Call call) {
        String name = call.find(RANK).orElse("latest");
        return switch (name) {
            case "latest" -> Rank.LATEST;
            case "excess" -> Rank.EXCESS;
            default -> throw new IllegalArgumentException("rank '" + name + "': expected latest or excess");
        };
    }
}
