package io.foreshard.sidecar.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.resp.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import party.iroiro.luajava.JFunction;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaException;
import party.iroiro.luajava.lua51.Lua51;

/**
 * A Lua 5.1 script of a client. Every run gets an interpreter of its own, so nothing is left for the next one; {@code sandbox.lua} says what it may use.
 * A run that is refused has changed nothing, so it is repeated on the same thread if an {@link Obstacle} can be removed. Immutable. Running and compiling block the calling thread.
 *
 * <p>Four scripts run at a time, and four of the largest size would not fit into a small sidecar, so each first gets a small share of the heap. One that needs
 * more is stopped, and runs once more while no other script does. It keeps its place among the writes of its connection. A script that is refused for a
 * function that the sidecar has only in part runs once more without such functions, so that it can take its other way if it tests for them. The
 * interpreter's memory is checked only between instructions.
 */
public final class Script {

    public static final int MAX_SOURCE_BYTES = 64 << 10;

    private static final int MAX_INSTRUCTIONS = 1_000_000;
    private static final long MAX_MEMORY_BYTES = 64 << 20;

    /** What a script may take while others run. */
    public static final long SHARED_BYTES = Math.min(MAX_MEMORY_BYTES, HeapShare.ONE_SCRIPT.bytes());

    private static final long LONE_BYTES = Math.min(MAX_MEMORY_BYTES, HeapShare.LONE_SCRIPT.bytes());

    /** What one instruction may take for a moment to build a string, together with all that the script holds. */
    private static final long SHARED_PEAK_BYTES = 8 * SHARED_BYTES;

    private static final long LONE_PEAK_BYTES = Math.min(8 * MAX_MEMORY_BYTES, HeapShare.LONE_SCRIPT.bytes() * 3 / 2);

    /** A function of Lua has no more registers. */
    private static final int MAX_OPERANDS = 250;

    /** The memory is the process's, and so is this lock. It is fair, so that small scripts cannot keep a large one waiting. */
    private static final ReadWriteLock MEMORY = new ReentrantReadWriteLock(true);

    /** Instructions that work on large strings are slow, so their number alone does not bound the time. */
    private static final Duration MAX_TIME = Duration.ofSeconds(5);

    private static final String SANDBOX = sandbox();

    private final byte[] source;
    private final String sha1;

    /** How many strings one instruction can join at most. */
    private final int operands;

    /** What a script works on. */
    public interface Host {

        /** Answers {@code redis.call}. */
        Reply call(byte[][] request);

        /** Answers {@code redis.acl_check_cmd}. It is empty for a request that the sidecar could not execute for anybody. */
        Optional<Boolean> isAllowed(byte[][] request);

        /** Returns the seed of {@code math.random}. */
        long seed();

        /** Takes back all calls so far, before the script is run again. */
        void undo();

        /** Returns how large the result may be if the script runs alone. */
        long maxLoneResultBytes();
    }

    /** Why a run was refused. */
    enum Obstacle {
        /** The script may fit when it runs alone. */
        MEMORY,
        /** It has called a function that the sidecar has only in part. It may have another way for servers without that function. */
        FUNCTION,
        /** Another run would end alike. */
        FINAL
    }

    /**
     * How a run has ended.
     *
     * @param completed false if the script raised an error or exceeded a limit
     */
    public record Outcome(Reply reply, boolean completed) {}

    private record Conditions(boolean isAlone, boolean hidesExtras) {}

    private record Attempt(Outcome outcome, Obstacle obstacle) {}

    public Script(Bytes source) {
        this.source = source.array();
        this.sha1 = sha1(this.source);
        this.operands = Math.min(new String(this.source, ISO_8859_1).split("\\.\\.", -1).length, MAX_OPERANDS);
    }

    /** Its name in EVALSHA, in lower case. */
    public String sha1() {
        return sha1;
    }

    public int length() {
        return source.length;
    }

    /** The error of the compiler, or empty if the script is valid. */
    public Optional<Reply> compile() {
        return withInterpreter(this::load, Optional::of);
    }

    /** Runs the script at most three times. The host keeps the calls of the last run. */
    public Outcome run(List<Bytes> keys, List<Bytes> arguments, Host host) {
        return run(List.of(keys, arguments), host, new Conditions(false, false)).outcome();
    }

    /** @param strings the keys and the arguments */
    private Attempt run(List<List<Bytes>> strings, Host host, Conditions conditions) {
        Attempt attempt = runOnce(strings, host, conditions);
        if (attempt.obstacle() == Obstacle.MEMORY && !conditions.isAlone()) {
            host.undo();
            return run(strings, host, new Conditions(true, conditions.hidesExtras()));
        }
        if (attempt.obstacle() == Obstacle.FUNCTION && !conditions.hidesExtras()) {
            host.undo();
            Attempt without = run(strings, host, new Conditions(conditions.isAlone(), true));
            // Only the first refusal knows the name of the function.
            return without.obstacle() == Obstacle.FUNCTION ? attempt : without;
        }
        return attempt;
    }

    private Attempt runOnce(List<List<Bytes>> strings, Host host, Conditions conditions) {
        Lock memory = conditions.isAlone() ? MEMORY.writeLock() : MEMORY.readLock();
        memory.lock();
        try {
            return withInterpreter(
                    lua -> {
                        List.of("string", "table", "math", "debug").forEach(lua::openLibrary);
                        lua.load(SANDBOX);
                        return load(lua).map(Script::failed).orElseGet(() -> execute(lua, strings, host, conditions));
                    },
                    Script::failed);
        } finally {
            memory.unlock();
        }
    }

    private static <T> T withInterpreter(Function<Lua, T> task, Function<Reply, T> refused) {
        try (Lua lua = new Lua51()) {
            return task.apply(lua);
        } catch (LinkageError e) {
            return refused.apply(new Reply.Failure(Reply.Failure.UNSUPPORTED
                    + "the sidecar cannot load its Lua library from java.io.tmpdir on this platform: " + e));
        }
    }

    /** Pushes the compiled script, or returns the error. Lua does not verify bytecode, so only text is accepted. */
    private Optional<Reply> load(Lua lua) {
        String error = "ERR Error compiling script (new function): ";
        if (source.length > 0 && source[0] == 0x1b) {
            return Optional.of(new Reply.Failure(error + "bytecode is not accepted"));
        }
        if (source.length > 1 && source[0] == '#' && source[1] == '!') {
            return Optional.of(refusal("scripts cannot begin with a line of flags (#!)"));
        }
        ByteBuf text = PooledByteBufAllocator.DEFAULT.directBuffer(source.length + 1);
        try {
            lua.load(text.writeBytes(source).writeByte(' ').nioBuffer(), "@user_script");
            return Optional.empty();
        } catch (LuaException e) {
            return Optional.of(new Reply.Failure(error + e.getMessage()));
        } finally {
            text.release();
        }
    }

    private Attempt execute(Lua lua, List<List<Bytes>> strings, Host host, Conditions conditions) {
        long deadlineNanos = System.nanoTime() + MAX_TIME.toNanos();
        for (List<Bytes> list : strings) {
            LuaValues.pushFunctionOf(
                    lua,
                    new Reply.Array(list.stream().<Reply>map(Reply.Bulk::new).toList()));
            lua.pCall(0, 1);
        }
        push(lua, caller -> LuaValues.pushFunctionOf(caller, host.call(request(caller))));
        push(lua, caller -> LuaValues.pushFunctionOf(caller, permission(host, request(caller))));
        push(lua, caller -> caller.push(sha1(LuaValues.bytes(caller, 1))));
        push(lua, caller -> caller.push(System.nanoTime() - deadlineNanos > 0));
        push(lua, caller -> caller.push(isQuickSearch(caller)));
        ScriptRandom random = new ScriptRandom(host.seed());
        JFunction library = caller -> LibraryCall.run(caller, random);
        lua.push(library);
        lua.push(MAX_INSTRUCTIONS);
        lua.push(conditions.isAlone() ? LONE_BYTES : SHARED_BYTES);
        lua.push(conditions.isAlone() ? LONE_PEAK_BYTES : SHARED_PEAK_BYTES);
        lua.push(operands);
        lua.push(conditions.hidesExtras());
        lua.pCall(14, 3);
        try {
            return outcome(lua, conditions.isAlone() ? Math.min(LONE_BYTES, host.maxLoneResultBytes()) : SHARED_BYTES);
        } catch (LuaValues.RefusedException e) {
            return refused(String.valueOf(e.getMessage()), e.obstacle);
        }
    }

    private static Reply permission(Host host, byte[][] request) {
        return host.isAllowed(request)
                .<Reply>map(allowed -> allowed ? Reply.ONE : Reply.ZERO)
                .orElse(Reply.NULL);
    }

    /** The sandbox passes the text, the pattern, the mode and the first position. */
    private static boolean isQuickSearch(Lua lua) {
        return PatternSteps.isQuick(
                Objects.requireNonNull(lua.toDirectBuffer(1)),
                LuaValues.bytes(lua, 2),
                PatternSteps.Mode.valueOf(Objects.requireNonNull(lua.toString(3))),
                lua.toInteger(4));
    }

    /** Pushes a function that pushes one result. */
    private static void push(Lua lua, Consumer<Lua> function) {
        JFunction wrapped = caller -> {
            function.accept(caller);
            return 1;
        };
        lua.push(wrapped);
    }

    /** The sandbox passes a table of strings. */
    private static byte[][] request(Lua lua) {
        byte[][] request = new byte[lua.rawLength(1)][];
        for (int i = 0; i < request.length; i++) {
            lua.rawGetI(1, i + 1);
            request[i] = LuaValues.bytes(lua, -1);
            lua.pop(1);
        }
        return request;
    }

    /** Reads the three results of the sandbox. */
    private Attempt outcome(Lua lua, long maxResultBytes) {
        boolean completed = lua.toBoolean(-3);
        boolean isRefusal = lua.type(-1) == Lua.LuaType.STRING;
        String lineOrObstacle = completed ? "" : String.valueOf(lua.toString(-1));
        lua.pop(1);
        Reply result = new LuaValues(lua, maxResultBytes).pop(0);
        if (completed) {
            return new Attempt(new Outcome(result, true), Obstacle.FINAL);
        }
        String error = ((Reply.Bulk) result).value().utf8();
        return isRefusal
                ? refused(error, Obstacle.valueOf(lineOrObstacle))
                : failed(new Reply.Failure(error + " script: " + sha1 + ", on @user_script:" + lineOrObstacle + "."));
    }

    private Attempt refused(String why, Obstacle obstacle) {
        return new Attempt(new Outcome(refusal(why), false), obstacle);
    }

    private Reply refusal(String why) {
        return new Reply.Failure(Reply.Failure.UNSUPPORTED + why + ", and nothing was done; script: " + sha1);
    }

    private static Attempt failed(Reply error) {
        return new Attempt(new Outcome(error, false), Obstacle.FINAL);
    }

    private static String sha1(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-1", e);
        }
    }

    private static String sandbox() {
        try (InputStream text = Objects.requireNonNull(Script.class.getResourceAsStream("sandbox.lua"))) {
            return new String(text.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
