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
import java.util.function.Consumer;
import java.util.function.Function;
import party.iroiro.luajava.JFunction;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaException;
import party.iroiro.luajava.lua51.Lua51;

/**
 * A Lua 5.1 script of a client. Every run gets an interpreter of its own, so nothing is left for the next one; {@code sandbox.lua} says what it may use.
 * Immutable. Running and compiling block the calling thread.
 */
public final class Script {

    public static final int MAX_SOURCE_BYTES = 64 << 10;

    private static final int MAX_INSTRUCTIONS = 1_000_000;
    private static final long MAX_MEMORY_BYTES = Math.min(64 << 20, HeapShare.ONE_SCRIPT.bytes());

    /** What one instruction may allocate before the sandbox sees it. It can join as many strings as the source has concatenations. */
    private static final long MAX_JOINED_BYTES = 8 * MAX_MEMORY_BYTES;

    /** Instructions that work on large strings are slow, so their number alone does not bound the time. */
    private static final Duration MAX_TIME = Duration.ofSeconds(5);

    private static final String SANDBOX = sandbox();

    private final byte[] source;
    private final String sha1;
    private final long maxMemoryBytes;

    /**
     * How a run has ended.
     *
     * @param completed false if the script raised an error or exceeded a limit
     */
    public record Outcome(Reply reply, boolean completed) {}

    public Script(Bytes source) {
        this.source = source.array();
        this.sha1 = sha1(this.source);
        int operands = new String(this.source, ISO_8859_1).split("\\.\\.", -1).length;
        this.maxMemoryBytes = Math.min(MAX_MEMORY_BYTES, MAX_JOINED_BYTES / Math.min(operands, 250));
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

    /** @param commands answers the script's calls of {@code redis.call} */
    public Outcome run(List<Bytes> keys, List<Bytes> arguments, Function<byte[][], Reply> commands) {
        return withInterpreter(
                lua -> {
                    List.of("string", "table", "math", "debug").forEach(lua::openLibrary);
                    lua.load(SANDBOX);
                    return load(lua).map(Script::failed).orElseGet(() -> run(lua, keys, arguments, commands));
                },
                Script::failed);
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
            return Optional.of(
                    refused("scripts cannot begin with a line of flags (#!)").reply());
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

    private Outcome run(Lua lua, List<Bytes> keys, List<Bytes> arguments, Function<byte[][], Reply> commands) {
        long deadlineNanos = System.nanoTime() + MAX_TIME.toNanos();
        for (List<Bytes> strings : List.of(keys, arguments)) {
            LuaValues.pushFunctionOf(
                    lua,
                    new Reply.Array(strings.stream().<Reply>map(Reply.Bulk::new).toList()));
            lua.pCall(0, 1);
        }
        push(lua, caller -> LuaValues.pushFunctionOf(caller, commands.apply(request(caller))));
        push(lua, caller -> caller.push(sha1(LuaValues.bytes(caller, 1))));
        push(lua, caller -> caller.push(System.nanoTime() - deadlineNanos > 0));
        push(lua, caller -> caller.push(isQuickSearch(caller)));
        lua.push(MAX_INSTRUCTIONS);
        lua.push(maxMemoryBytes);
        lua.pCall(9, 3);
        try {
            return outcome(lua);
        } catch (LuaValues.RefusedException e) {
            return refused(String.valueOf(e.getMessage()));
        }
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
    private Outcome outcome(Lua lua) {
        boolean completed = lua.toBoolean(-3);
        boolean hasLine = !lua.isNil(-1);
        long line = lua.toInteger(-1);
        lua.pop(1);
        Reply result = new LuaValues(lua, MAX_MEMORY_BYTES).pop(0);
        if (completed) {
            return new Outcome(result, true);
        }
        String error = ((Reply.Bulk) result).value().utf8();
        return hasLine
                ? failed(new Reply.Failure(error + " script: " + sha1 + ", on @user_script:" + line + "."))
                : refused(error);
    }

    private Outcome refused(String why) {
        return failed(new Reply.Failure(Reply.Failure.UNSUPPORTED + why + ", and nothing was done; script: " + sha1));
    }

    private static Outcome failed(Reply error) {
        return new Outcome(error, false);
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
