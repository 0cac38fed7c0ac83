package io.foreshard.sidecar.command;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import io.foreshard.sidecar.script.Script;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * EVAL, EVALSHA and SCRIPT. A script declares at most one key and runs on a draft of it. Each sidecar has its own cache of scripts, and clients send a script
 * again when they get NOSCRIPT. Thread-safe.
 */
final class ScriptCommands {

    private static final long MAX_CACHED_BYTES = Math.min(16 << 20, HeapShare.SCRIPT_SOURCES.bytes());
    private static final int OVERHEAD_BYTES = 300;
    private static final String ONE_KEY =
            "a script may use only one key, which it must declare, because keys may live in different regions";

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
        if (keyCount > 1) {
            throw CommandException.unsupported(ONE_KEY);
        }
        if (keyCount == 1 && !user.mayAccess(arguments.bytes(3).array(), true)) {
            throw CommandException.noPermission();
        }
        Script script = arguments.command().equals("eval")
                ? remember(arguments.bytes(1))
                : cache.getIfPresent(arguments.word(1));
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script. Please use EVAL.");
        }
        Arguments detached = arguments.detached();
        if (keyCount == 0) {
            return new Plan.Computation(() -> new Run(detached, Optional.empty()).of(script));
        }
        return new Plan.Update(arguments.key(3), draft -> new Run(detached, Optional.of(draft)).of(script));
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

    /** One run of a script. It changes the draft only if it completes and nothing that it calls is refused, even if it catches the refusal. */
    private final class Run implements Script.Host {

        private final Arguments eval;
        private final Optional<Draft> draft;
        private final Optional<Draft.State> before;
        private @Nullable Reply refusal;

        Run(Arguments eval, Optional<Draft> draft) {
            this.eval = eval;
            this.draft = draft;
            this.before = draft.map(Draft::state);
        }

        Reply of(Script script) {
            List<Bytes> rest = eval.allFrom(3);
            int keyCount = draft.isPresent() ? 1 : 0;
            Script.Outcome outcome = script.run(rest.subList(0, keyCount), rest.subList(keyCount, rest.size()), this);
            Reply reply = refusal == null ? outcome.reply() : refusal;
            if (!outcome.completed() || refusal != null) {
                undo();
            }
            long bytes = ReplySize.onHeap(reply);
            if (bytes > Script.SHARED_BYTES) {
                draft.ifPresent(round -> round.addLargeReply(bytes));
            }
            return reply;
        }

        @Override
        public void undo() {
            draft.ifPresent(changed -> changed.restore(before.orElseThrow()));
            refusal = null;
        }

        @Override
        public long maxLoneResultBytes() {
            long waiting = draft.map(Draft::largeReplyBytes).orElse(0L);
            return Math.max(Script.SHARED_BYTES, HeapShare.LONE_RESULTS.bytes() - waiting);
        }

        @Override
        public Optional<Boolean> isAllowed(byte[][] request) {
            User user = eval.session().user().orElseThrow();
            return Optional.ofNullable(commands.apply(eval.with(request).command()))
                    .filter(command -> command.accepts(request.length))
                    .map(command -> command.isAllowed(user, request));
        }

        @Override
        public Reply call(byte[][] request) {
            try {
                Plan plan = plan(eval.with(request));
                return draft.map(plan::runOn).orElseGet(() -> ((Plan.Answer) plan).reply());
            } catch (CommandException e) {
                if (refusal == null && !e.isMistakeOfClient()) {
                    refusal = e.reply();
                }
                return e.reply();
            }
        }

        private Plan plan(Arguments call) throws CommandException {
            Command command = commands.apply(call.command());
            if (command == null) {
                throw new CommandException(MissingCommands.refusalInScript(call.command())
                        .orElse("ERR Unknown Redis command called from script"));
            }
            if (!command.isComposable()) {
                throw CommandException.unsupported("'" + command.name() + "' cannot be called from a script");
            }
            if (!command.accepts(call.count())) {
                throw new CommandException("ERR Wrong number of args calling Redis command from script");
            }
            if (command.name().equals("time") && draft.isPresent()) {
                return new Plan.Answer(
                        ConnectionCommands.time(Instant.ofEpochMilli(draft.get().nowMillis())));
            }
            Plan plan = command.planner().plan(call);
            if (!plan.keys().stream()
                    .allMatch(key -> draft.isPresent() && draft.get().key().equals(key))) {
                throw CommandException.unsupported(ONE_KEY);
            }
            return plan;
        }
    }
}
