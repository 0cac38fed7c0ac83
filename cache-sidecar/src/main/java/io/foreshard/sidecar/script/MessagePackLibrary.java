package io.foreshard.sidecar.script;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.OptionalLong;
import org.msgpack.core.MessageInsufficientBufferException;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessagePackException;
import org.msgpack.core.MessagePacker;
import org.msgpack.core.MessageUnpacker;
import party.iroiro.luajava.Lua;

/** The library {@code cmsgpack} of scripts, which maps values as lua-cmsgpack does. Stateless. */
final class MessagePackLibrary {

    /** Deeper tables are packed as nil, which also ends a table that contains itself. */
    private static final int MAX_PACKED_DEPTH = 16;

    private static final int MAX_UNPACKED_DEPTH = 1_000;
    private static final String TRUNCATED = "Missing bytes in input.";
    private static final String MALFORMED = "Bad data format in input.";

    private MessagePackLibrary() {}

    static void call(String function, LibraryCall call) {
        try {
            switch (function) {
                case "pack" -> pack(call);
                case "unpack" -> unpack(call, 0, 0);
                case "unpack_one" -> unpack(call, 1, call.has(1) ? (int) call.number(1) : 0);
                default -> unpack(call, (int) call.number(1), call.has(2) ? (int) call.number(2) : 0);
            }
        } catch (MessageInsufficientBufferException e) {
            throw new LibraryCall.Failure(TRUNCATED);
        } catch (IOException | MessagePackException e) {
            throw new LibraryCall.Failure(MALFORMED);
        }
    }

    private static void pack(LibraryCall call) throws IOException {
        if (call.arguments == 0) {
            throw new LibraryCall.Failure("bad argument #0 to 'pack' (MessagePack pack needs input.)");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (MessagePacker out = MessagePack.newDefaultPacker(call.charging(bytes))) {
            for (int i = 0; i < call.arguments; i++) {
                call.lua.pushValue(LibraryCall.FIRST_ARGUMENT + i);
                write(call, out, 0);
            }
        }
        call.push(bytes.toByteArray());
    }

    /** Takes the value from the top of the stack. */
    private static void write(LibraryCall call, MessagePacker out, int depth) throws IOException {
        switch (call.typeOnTop()) {
            case STRING -> {
                byte[] string = LuaValues.bytes(call.lua, -1);
                out.packRawStringHeader(string.length).writePayload(string);
            }
            case NUMBER -> writeNumber(call.lua.toNumber(-1), out);
            case BOOLEAN -> out.packBoolean(call.lua.toBoolean(-1));
            case TABLE -> writeTable(call, out, depth);
            default -> out.packNil();
        }
        call.lua.pop(1);
    }

    private static void writeNumber(double number, MessagePacker out) throws IOException {
        if (number == Math.rint(number) && -0x1p63 <= number && number < 0x1p63) {
            out.packLong((long) number);
        } else if (number == (float) number) {
            out.packFloat((float) number);
        } else {
            out.packDouble(number);
        }
    }

    private static void writeTable(LibraryCall call, MessagePacker out, int depth) throws IOException {
        if (depth == MAX_PACKED_DEPTH) {
            out.packNil();
            return;
        }
        LibraryCall.Shape shape = call.shape();
        if (shape.maxIndex().equals(OptionalLong.of(shape.count()))) {
            out.packArrayHeader(shape.count());
            for (int i = 1; i <= shape.count(); i++) {
                call.lua.rawGetI(-1, i);
                write(call, out, depth + 1);
            }
            return;
        }
        out.packMapHeader(shape.count());
        call.lua.pushNil();
        while (call.lua.next(-2) != 0) {
            call.lua.pushValue(-2);
            write(call, out, depth + 1);
            write(call, out, depth + 1);
        }
    }

    /** With a limit or an offset, the first result is the offset of the next value, or -1 at the end. */
    private static void unpack(LibraryCall call, int limit, int offset) throws IOException {
        byte[] bytes = call.string(0);
        if (limit < 0 || offset < 0 || offset > bytes.length) {
            throw new LibraryCall.Failure(
                    "Invalid request to unpack with offset of " + offset + " and limit of " + limit + ".");
        }
        boolean takesAll = limit == 0 && offset == 0;
        int first = call.lua.getTop() + 1;
        try (MessageUnpacker in = MessagePack.newDefaultUnpacker(bytes, offset, bytes.length - offset)) {
            for (int count = 0; (takesAll || count < limit) && in.hasNext(); count++) {
                read(call, in, bytes.length, 0);
            }
            if (!takesAll) {
                long next = offset + in.getTotalReadBytes();
                call.lua.push(next == bytes.length ? -1 : next);
                call.lua.insert(first);
            }
        }
    }

    private static void read(LibraryCall call, MessageUnpacker in, int maxBytes, int depth) throws IOException {
        call.charge(LibraryCall.ENTRY_BYTES);
        call.growStack();
        switch (in.getNextFormat().getValueType()) {
            case NIL -> {
                in.unpackNil();
                call.lua.pushNil();
            }
            case BOOLEAN -> call.lua.push(in.unpackBoolean());
            case INTEGER -> call.lua.push((Number) in.unpackBigInteger().doubleValue());
            case FLOAT -> call.lua.push((Number) in.unpackDouble());
            case STRING -> {
                int length = in.unpackRawStringHeader();
                if (length > maxBytes) {
                    throw new LibraryCall.Failure(TRUNCATED);
                }
                call.push(in.readPayload(length));
            }
            case ARRAY, MAP -> readTable(call, in, maxBytes, depth + 1);
            default -> throw new LibraryCall.Failure(MALFORMED);
        }
    }

    private static void readTable(LibraryCall call, MessageUnpacker in, int maxBytes, int depth) throws IOException {
        if (depth > MAX_UNPACKED_DEPTH) {
            throw new LibraryCall.Failure(MALFORMED);
        }
        boolean isArray = in.getNextFormat().getValueType().isArrayType();
        int count = isArray ? in.unpackArrayHeader() : in.unpackMapHeader();
        call.lua.newTable();
        for (long index = 1; index <= count; index++) {
            if (isArray) {
                call.lua.push(index);
            } else {
                read(call, in, maxBytes, depth);
            }
            // Lua would raise its error for such a key across the Java frames.
            if (call.lua.isNil(-1) || (call.typeOnTop() == Lua.LuaType.NUMBER && Double.isNaN(call.lua.toNumber(-1)))) {
                throw new LibraryCall.Failure(MALFORMED);
            }
            read(call, in, maxBytes, depth);
            call.lua.rawSet(-3);
        }
    }
}
