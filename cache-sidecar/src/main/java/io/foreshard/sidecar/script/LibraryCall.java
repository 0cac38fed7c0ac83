package io.foreshard.sidecar.script;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.OptionalLong;
import party.iroiro.luajava.Lua;

/**
 * One call of a script's library function that is written in Java. The sandbox passes the function's name, the memory that the script has left and the value of
 * {@code cjson.null}, and then the script's arguments. No hook runs meanwhile, so the function counts the memory that it takes. Belongs to the script's thread.
 */
final class LibraryCall {

    /** The places on Lua's stack. */
    static final int NULL = 3;

    static final int FIRST_ARGUMENT = 4;

    /** A table takes this much, and an entry about as much with the room that a table keeps free. */
    static final int ENTRY_BYTES = 64;

    final Lua lua;
    final int arguments;
    private long bytesLeft;

    /** The function raises an error, which a script can catch unless it is for lack of memory. */
    static final class Failure extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final boolean lacksMemory;

        Failure(String message) {
            this(message, false);
        }

        private Failure(String message, boolean lacksMemory) {
            super(message, null, false, false);
            this.lacksMemory = lacksMemory;
        }
    }

    private LibraryCall(Lua lua) {
        this.lua = lua;
        this.arguments = lua.getTop() - FIRST_ARGUMENT + 1;
        this.bytesLeft = (long) lua.toNumber(2);
    }

    /** Leaves "OK" and the results, "ERROR" and a message, or "MEMORY" on the stack, and returns how many values that is. */
    static int run(Lua lua, ScriptRandom random) {
        LibraryCall call = new LibraryCall(lua);
        String[] name = Objects.requireNonNull(lua.toString(1)).split("\\.", 2);
        int top = lua.getTop();
        lua.push("OK");
        try {
            switch (name[0]) {
                case "bit" -> BitLibrary.call(name[1], call);
                case "cjson" -> JsonLibrary.call(name[1], call);
                case "cmsgpack" -> MessagePackLibrary.call(name[1], call);
                default -> random.call(name[1], call);
            }
        } catch (Failure e) {
            lua.setTop(top);
            lua.push(e.lacksMemory ? "MEMORY" : "ERROR");
            lua.push(String.valueOf(e.getMessage()));
        }
        return lua.getTop() - top;
    }

    void charge(long bytes) {
        bytesLeft -= bytes;
        if (bytesLeft < 0) {
            throw new Failure("out of memory", true);
        }
    }

    /** Returns a stream that counts what it passes on. A table can refer to one string any number of times, so its encoding can be far larger than it is. */
    OutputStream charging(ByteArrayOutputStream target) {
        return new OutputStream() {
            @Override
            public void write(int oneByte) {
                write(new byte[] {(byte) oneByte}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                charge(2L * length);
                target.write(bytes, from, length);
            }
        };
    }

    /** Makes room on the stack for the values of one more level of tables, or for one more result. */
    void growStack() {
        try {
            lua.checkStack(8);
        } catch (RuntimeException e) {
            throw new Failure("too many values at once");
        }
    }

    /** Returns an argument, counted from 0. As in Lua, a string that spells a number is one. */
    double number(int argument) {
        if (argument >= arguments || !lua.isNumber(FIRST_ARGUMENT + argument)) {
            throw badArgument(argument, "number");
        }
        return lua.toNumber(FIRST_ARGUMENT + argument);
    }

    byte[] string(int argument) {
        if (argument >= arguments || !lua.isString(FIRST_ARGUMENT + argument)) {
            throw badArgument(argument, "string");
        }
        return LuaValues.bytes(lua, FIRST_ARGUMENT + argument);
    }

    boolean has(int argument) {
        return argument < arguments && !lua.isNil(FIRST_ARGUMENT + argument);
    }

    private static Failure badArgument(int argument, String expected) {
        return new Failure("bad argument #" + (argument + 1) + " (" + expected + " expected)");
    }

    void push(byte[] string) {
        charge((long) ENTRY_BYTES + string.length);
        LuaValues.push(lua, string);
    }

    Lua.LuaType typeOnTop() {
        return Objects.requireNonNull(lua.type(-1));
    }

    /** The keys of a table: how many there are, and the highest one if all are whole numbers from 1 on. */
    record Shape(int count, OptionalLong maxIndex) {}

    /** Looks at the table on top of the stack. */
    Shape shape() {
        int count = 0;
        long max = 0;
        growStack();
        lua.pushNil();
        while (lua.next(-2) != 0) {
            lua.pop(1);
            double key = typeOnTop() == Lua.LuaType.NUMBER ? lua.toNumber(-1) : 0;
            max = max < 0 || key < 1 || key != Math.rint(key) ? -1 : Math.max(max, (long) key);
            count++;
        }
        charge(1L + count);
        return new Shape(count, max < 0 ? OptionalLong.empty() : OptionalLong.of(max));
    }
}
