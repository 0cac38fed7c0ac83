package io.foreshard.core.savepoint;

import io.foreshard.core.window.UnlockedStreams;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** Reads state in an old format and writes it in the present one, part by part. Both begin with a byte that holds their version. Not thread-safe. */
public final class Transcoder {

    public final DataInputStream in;
    public final DataOutputStream out;

    /** Converts what follows the version. */
    public interface Conversion {
        void convert(Transcoder state, int version) throws IOException;
    }

    private Transcoder(byte[] old, ByteArrayOutputStream present) {
        in = new DataInputStream(new UnlockedStreams.Input(old));
        out = new DataOutputStream(present);
    }

    /**
     * Converts bytes of a version from the oldest one up to the last before the present one, and returns all others as they are.
     *
     * @param name what the bytes hold, for the message
     * @throws IllegalArgumentException if old bytes are cut off
     */
    public static byte[] convert(byte[] bytes, String name, int oldest, int present, Conversion conversion) {
        if (bytes.length == 0 || bytes[0] < oldest || bytes[0] >= present) {
            return bytes;
        }
        ByteArrayOutputStream converted = new UnlockedStreams.Output(bytes.length);
        Transcoder state = new Transcoder(bytes, converted);
        try {
            state.out.writeByte(present);
            conversion.convert(state, state.in.readByte());
        } catch (IOException e) {
            throw new IllegalArgumentException(name + " of " + bytes.length + " bytes is cut off", e);
        }
        return converted.toByteArray();
    }

    /** Reads so many bytes, and writes nothing. */
    public byte[] take(int count) throws IOException {
        byte[] bytes = new byte[count];
        in.readFully(bytes);
        return bytes;
    }

    /** Reads all bytes that are left, and writes nothing. */
    public byte[] takeRest() throws IOException {
        return take(in.available());
    }

    public void skip(int count) throws IOException {
        in.skipNBytes(count);
    }

    public void copy(int count) throws IOException {
        out.write(take(count));
    }

    public void copyRest() throws IOException {
        out.write(takeRest());
    }

    /** Copies a boolean, and returns it. */
    public boolean copyFlag() throws IOException {
        boolean flag = in.readBoolean();
        out.writeBoolean(flag);
        return flag;
    }

    /** Copies a text, and returns it. */
    public String copyText() throws IOException {
        String text = in.readUTF();
        out.writeUTF(text);
        return text;
    }

    public void copyOptionalText() throws IOException {
        if (copyFlag()) {
            copyText();
        }
    }

    public void writeZeros(int count) throws IOException {
        out.write(new byte[count]);
    }
}
