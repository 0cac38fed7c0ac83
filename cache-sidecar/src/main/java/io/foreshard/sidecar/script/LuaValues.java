package io.foreshard.sidecar.script;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.types.Scores;
import io.foreshard.sidecar.resp.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import party.iroiro.luajava.Lua;

/** Converts between replies and Lua's values, as Redis does for a script that speaks RESP2. Only raw accesses are used, so no code of the script runs. */
final class LuaValues {

    private static final int MAX_DEPTH = 32;
    private static final int ELEMENT_BYTES = 64;

    /** A table with one of these fields stands for a type of RESP3. */
    private static final Map<String, Lua.LuaType> RESP3_FIELDS = Map.of(
            "double",
            Lua.LuaType.NUMBER,
            "big_number",
            Lua.LuaType.STRING,
            "verbatim_string",
            Lua.LuaType.TABLE,
            "map",
            Lua.LuaType.TABLE,
            "set",
            Lua.LuaType.TABLE);

    private final Lua lua;

    /** A table can refer to one string or to itself any number of times, so a result can be far larger than the script's memory. */
    private long remainingBytes;

    /** A result cannot be passed on, which voids its script. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final Script.Obstacle obstacle;

        RefusedException(String why, Script.Obstacle obstacle) {
            super(why, null, false, false);
            this.obstacle = obstacle;
        }
    }

    LuaValues(Lua lua, long maxBytes) {
        this.lua = lua;
        this.remainingBytes = maxBytes;
    }

    /**
     * Pushes a function that returns the reply. The binding cannot push arbitrary bytes, so they travel as Lua source. That lies outside the heap, and has at
     * most twice their size.
     */
    static void pushFunctionOf(Lua lua, Reply reply) {
        ByteBuf source = PooledByteBufAllocator.DEFAULT.directBuffer();
        try {
            write(reply, append("return ", source));
            lua.load(source.nioBuffer(), "=reply");
        } finally {
            source.release();
        }
    }

    static void push(Lua lua, byte[] bytes) {
        if (IntStream.range(0, bytes.length).allMatch(i -> bytes[i] > 0)) {
            lua.push(new String(bytes, StandardCharsets.US_ASCII));
        } else {
            pushFunctionOf(lua, new Reply.Bulk(Bytes.wrap(bytes)));
            lua.pCall(0, 1);
        }
    }

    private static ByteBuf append(String text, ByteBuf source) {
        source.writeCharSequence(text, StandardCharsets.US_ASCII);
        return source;
    }

    private static void write(Reply reply, ByteBuf source) {
        switch (reply) {
            case Reply.Bulk bulk -> write(bulk.value(), source);
            case Reply.Amount amount -> append(Long.toString(amount.value()), source);
            case Reply.Simple status -> {
                write(Bytes.utf8(status.text()), append("{ok=", source));
                source.writeByte('}');
            }
            case Reply.Failure failure -> {
                write(Bytes.utf8(failure.text()), append("{err=", source));
                source.writeByte('}');
            }
            case Reply.Score score -> write(Bytes.utf8(Scores.format(score.value())), source);
            case Reply.Aggregate aggregate -> write(aggregate.elements(), source);
            default -> append("false", source);
        }
    }

    private static void write(List<Reply> elements, ByteBuf source) {
        source.writeByte('{');
        for (Reply element : elements) {
            write(element, source);
            source.writeByte(',');
        }
        source.writeByte('}');
    }

    /** A string of Lua may contain every byte as it is, except for these four. */
    private static void write(Bytes text, ByteBuf source) {
        byte[] bytes = text.array();
        source.ensureWritable(bytes.length + 2).writeByte('"');
        int written = 0;
        for (int at = 0; at < bytes.length; at++) {
            byte b = bytes[at];
            if (b == '"' || b == '\\' || b == '\n' || b == '\r') {
                source.writeBytes(bytes, written, at - written).writeByte('\\');
                source.writeByte(b == '\n' ? 'n' : b == '\r' ? 'r' : b);
                written = at + 1;
            }
        }
        source.writeBytes(bytes, written, bytes.length - written).writeByte('"');
    }

    /** The string at this place of the stack. */
    static byte[] bytes(Lua lua, int index) {
        ByteBuffer content = Objects.requireNonNull(lua.toDirectBuffer(index));
        byte[] bytes = new byte[content.remaining()];
        content.get(bytes);
        return bytes;
    }

    /** Takes the value from the top of the stack. */
    Reply pop(int depth) {
        Lua.LuaType type = Objects.requireNonNull(lua.type(-1));
        remainingBytes -= ELEMENT_BYTES + (type == Lua.LuaType.STRING ? lua.rawLength(-1) : 0);
        if (remainingBytes < 0 || depth > MAX_DEPTH) {
            throw new RefusedException(
                    "the script exceeded its limit of memory",
                    remainingBytes < 0 ? Script.Obstacle.MEMORY : Script.Obstacle.FINAL);
        }
        Reply reply = switch (type) {
            case STRING -> new Reply.Bulk(Bytes.wrap(bytes(lua, -1)));
            case NUMBER -> new Reply.Amount((long) lua.toNumber(-1));
            case BOOLEAN -> lua.toBoolean(-1) ? Reply.ONE : Reply.NULL;
            case TABLE ->
                line("err", depth)
                        .<Reply>map(Reply.Failure::new)
                        .or(() -> line("ok", depth).map(Reply.Simple::new))
                        .orElseGet(() -> array(depth));
            default -> Reply.NULL;
        };
        lua.pop(1);
        return reply;
    }

    /** The text in a field of the table on top. A line break in it would end the reply early. */
    private Optional<String> line(String field, int depth) {
        lua.push(field);
        lua.rawGet(-2);
        if (lua.type(-1) != Lua.LuaType.STRING) {
            lua.pop(1);
            return Optional.empty();
        }
        return Optional.of(
                ((Reply.Bulk) pop(depth)).value().utf8().replace('\r', ' ').replace('\n', ' '));
    }

    private Reply array(int depth) {
        RESP3_FIELDS.forEach((field, type) -> {
            lua.push(field);
            lua.rawGet(-2);
            if (lua.type(-1) == type) {
                throw new RefusedException("scripts cannot return the type '" + field + "'", Script.Obstacle.FINAL);
            }
            lua.pop(1);
        });
        List<Reply> elements = new ArrayList<>();
        lua.rawGetI(-1, 1);
        while (!lua.isNil(-1)) {
            elements.add(pop(depth + 1));
            lua.rawGetI(-1, elements.size() + 1);
        }
        lua.pop(1);
        return new Reply.Array(elements);
    }
}
