package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import io.foreshard.sidecar.script.Script;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * EVAL, EVALSHA, their read-only forms and SCRIPT. A script runs on drafts of the keys of one customer, whom its declared keys name. Each sidecar has its own cache of scripts, and clients send a script
 * again when they get NOSCRIPT. Thread-safe.
 */
final class ScriptCommands {

    private static final long MAX_CACHED_BYTES = Math.min(16 << 20, HeapShare.SCRIPT_SOURCES.bytes());
    private static final int OVERHEAD_BYTES = 300;
    private static final String ONE_CUSTOMER =
            "a script must declare a key to use any, and its keys " + DraftCommands.ONE_CUSTOMER;

    private final Function<String, @Nullable Command> commands;
    private final Cache<String, Script> cache = Caffeine.newBuilder()
            .maximumWeight(MAX_CACHED_BYTES)
            .weigher((String sha1, Script script) -> OVERHEAD_BYTES + script.length())
            .build();

    /** @param commands finds a command by its name */
    ScriptCommands(Function<String, @Nullable Command> commands) {
        this.commands = commands;
    }

    /** EVAL and EVALSHA. What is refused anyway is refused before the script is looked up: a client that gets NOSCRIPT loads the script and tries again. */
    Plan eval(Arguments arguments) throws CommandException {
        User user = requireRight(arguments);
        int keyCount = keyCount(arguments);
        List<Key> keys = arguments.keys(3, keyCount);
        if (!Plan.canBeAtomic(keys)) {
            throw CommandException.unsupported(ONE_CUSTOMER);
        }
        for (int i = 0; i < keyCount && !isReadOnly(arguments); i++) {
            if (!user.mayAccess(arguments.bytes(3 + i).array(), true)) {
                throw CommandException.noPermission();
            }
        }
        Script script = !arguments.command().startsWith("evalsha")
                ? remember(arguments.bytes(1))
                : cache.getIfPresent(arguments.word(1));
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script. Please use EVAL.");
        }
        Call call =
                new Call(arguments.detached(), keys, ThreadLocalRandom.current().nextLong());
        if (keyCount == 0) {
            return new Plan.Computation(() -> new Run(call, Optional.empty()).of(script));
        }
        return new Plan.Update(
                keys, drafts -> drafts.isUnread() ? Reply.NULL : new Run(call, Optional.of(drafts)).of(script), 0);
    }

    private static boolean isReadOnly(Arguments eval) {
        return eval.command().endsWith("_ro");
    }

    private static int keyCount(Arguments arguments) throws CommandException {
        long count = arguments.integer(2);
        if (count > arguments.count() - 3) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        if (count < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
        return (int) count;
    }

    Plan script(Arguments arguments) throws CommandException {
        var _ = requireRight(arguments);
        String word = arguments.word(1);
        boolean complete = switch (word) {
            case "load" -> arguments.count() == 3;
            case "exists" -> arguments.count() >= 3;
            case "flush" -> arguments.count() <= 3;
            default -> throw arguments.unknownSubcommand();
        };
        if (!complete) {
            throw CommandException.wrongArity("script|" + word);
        }
        return switch (word) {
            case "load" -> load(remember(arguments.bytes(2)));
            case "exists" ->
                new Plan.Answer(Replies.array(
                        arguments.wordsFrom(2), sha1 -> cache.getIfPresent(sha1) == null ? Reply.ZERO : Reply.ONE));
            default -> {
                cache.invalidateAll();
                yield new Plan.Answer(Reply.OK);
            }
        };
    }

    private Plan load(Script script) {
        return new Plan.Computation(() -> {
            Optional<Reply> error = script.compile();
            error.ifPresent(invalid -> cache.invalidate(script.sha1()));
            return error.orElseGet(() -> Reply.Bulk.of(script.sha1()));
        });
    }

    /** A script is cached before it is compiled, since the EVALSHA that names it may be in the same pipeline. */
    private Script remember(Bytes source) throws CommandException {
        if (source.length() > Script.MAX_SOURCE_BYTES) {
            throw CommandException.unsupported("a script may have at most " + Script.MAX_SOURCE_BYTES + " bytes");
        }
        Script script = new Script(source);
        cache.put(script.sha1(), script);
        return script;
    }

    private static User requireRight(Arguments arguments) throws CommandException {
        User user = arguments.session().user().orElseThrow();
        if (!user.scripts()) {
            throw new CommandException(Reply.Failure.NO_SCRIPTS);
        }
        return user;
    }

    /** @param seed gives every run the same random numbers, so that it asks for the same elements */
    private record Call(Arguments eval, List<Key> keys, long seed) {}

    /** One run of a script. It changes the drafts only if it completes and nothing that it calls is refused, even if it catches the refusal. */
    private final class Run implements Script.Host {

        private final Call call;
        private final Optional<Drafts> drafts;
        private final Optional<Drafts.Savepoint> before;
        private @Nullable Reply refusal;

        Run(Call call, Optional<Drafts> drafts) {
            this.call = call;
            this.drafts = drafts;
            this.before = drafts.map(Drafts::savepoint);
        }

        Reply of(Script script) {
            List<Bytes> rest = call.eval().allFrom(3);
            int keyCount = call.keys().size();
            Script.Outcome outcome = script.run(rest.subList(0, keyCount), rest.subList(keyCount, rest.size()), this);
            Reply reply = refusal == null ? outcome.reply() : refusal;
            if (!outcome.completed() || refusal != null) {
                undo();
            }
            long bytes = ReplySize.onHeap(reply);
            if (bytes > Script.SHARED_BYTES) {
                drafts.ifPresent(round -> round.addLargeReply(bytes));
            }
            return reply;
        }

        @Override
        public void undo() {
            drafts.ifPresent(changed -> changed.restore(before.orElseThrow()));
            refusal = null;
        }

        @Override
        public long seed() {
            return call.seed();
        }

        @Override
        public long maxLoneResultBytes() {
            long waiting = drafts.map(Drafts::largeReplyBytes).orElse(0L);
            return Math.max(Script.SHARED_BYTES, HeapShare.LONE_RESULTS.bytes() - waiting);
        }

        @Override
        public Optional<Boolean> isAllowed(byte[][] request) {
            return Optional.ofNullable(commands.apply(nameOf(request)))
                    .filter(command -> command.accepts(request.length))
                    .map(command ->
                            command.isAllowed(call.eval().session().user().orElseThrow(), request)
                                    && mayUseOtherKeys(command, request));
        }

        /** Only its planner knows where a command such as ZUNION has its keys. */
        private boolean mayUseOtherKeys(Command command, byte[][] request) {
            try {
                var _ = command.isComposable()
                        ? command.planner().plan(call.eval().with(request, command))
                        : null;
                return true;
            } catch (CommandException e) {
                return !e.reply().equals(CommandException.noPermission().reply());
            }
        }

        private static String nameOf(byte[][] request) {
            return new String(request[0], UTF_8).toLowerCase(Locale.ROOT);
        }

        @Override
        public Reply call(byte[][] request) {
            try {
                Plan plan = plan(request);
                return drafts.map(plan::runOn).orElseGet(() -> ((Plan.Answer) plan).reply());
            } catch (CommandException e) {
                if (refusal == null && !e.isMistakeOfClient()) {
                    refusal = e.reply();
                }
                return e.reply();
            }
        }

        private Plan plan(byte[][] request) throws CommandException {
            Command command = commands.apply(nameOf(request));
            if (command == null) {
                throw new CommandException(MissingCommands.refusalInScript(nameOf(request))
                        .orElse("ERR Unknown Redis command called from script"));
            } else if (!command.isComposable()) {
                throw CommandException.unsupported("'" + command.name() + "' cannot be called from a script");
            } else if (!command.accepts(request.length)) {
                throw new CommandException("ERR Wrong number of args calling Redis command from script");
            } else if (command.writes() && isReadOnly(call.eval())) {
                throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
            } else if (command.name().equals("time") && drafts.isPresent()) {
                return new Plan.Answer(ConnectionCommands.time(
                        Instant.ofEpochMilli(drafts.get().nowMillis())));
            }
            Plan plan = command.planner().plan(call.eval().with(request, command));
            if (!plan.keys().isEmpty() && !mayUse(plan.keys())) {
                throw CommandException.unsupported(ONE_CUSTOMER);
            }
            return plan;
        }

        private boolean mayUse(List<Key> keys) {
            return drafts.filter(held -> held.hasPlaceFor(keys)).isPresent()
                    && keys.stream()
                            .allMatch(key -> key.item()
                                    .customerId()
                                    .equals(call.keys().getFirst().item().customerId()));
        }
    }
}
