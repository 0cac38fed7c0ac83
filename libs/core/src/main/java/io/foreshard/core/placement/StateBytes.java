package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.window.UnlockedStreams;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** How the parts of the planner's state are written and read. Stateless. */
public final class StateBytes {

    private StateBytes() {}

    public interface Writer {
        void writeTo(DataOutput out) throws IOException;
    }

    public interface Reader<T> {
        T readFrom(DataInputStream in) throws IOException;
    }

    /** The version, then the state. */
    public static byte[] pack(int version, Writer state) {
        ByteArrayOutputStream bytes = new UnlockedStreams.Output(2048);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(version);
            state.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are cut off, or of another version */
    public static <T> T unpack(byte[] bytes, String name, int expected, Reader<T> state) {
        try (DataInputStream in = new DataInputStream(new UnlockedStreams.Input(bytes))) {
            int version = in.readUnsignedByte();
            if (version != expected) {
                throw new IllegalArgumentException(name + " of version " + version + ": expected " + expected);
            }
            return state.readFrom(in);
        } catch (IOException e) {
            throw new IllegalArgumentException(name + " of " + bytes.length + " bytes is cut off", e);
        }
    }

    public static void write(DataOutput out, float[] values) throws IOException {
        for (float value : values) {
            out.writeFloat(value);
        }
    }

    public static void write(DataOutput out, double[] values) throws IOException {
        for (double value : values) {
            out.writeDouble(value);
        }
    }

    /** Fills the array and returns it. */
    public static float[] read(DataInput in, float[] values) throws IOException {
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readFloat();
        }
        return values;
    }

    public static double[] read(DataInput in, double[] values) throws IOException {
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readDouble();
        }
        return values;
    }

    public static void writeOptional(DataOutput out, @Nullable Region region) throws IOException {
        out.writeBoolean(region != null);
        if (region != null) {
            out.writeUTF(region.name());
        }
    }

    public static @Nullable Region readOptional(DataInput in) throws IOException {
        return in.readBoolean() ? new Region(in.readUTF()) : null;
    }
}
