package io.foreshard.flink.wire;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.TypeSerializerSchemaCompatibility;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.jspecify.annotations.Nullable;

/** Keeps the codec itself: a savepoint is readable as long as the codec's class is. */
public final class ValueSerializerSnapshot<T> implements TypeSerializerSnapshot<T> {

    private static final int VERSION = 1;

    private @Nullable ValueCodec<T> codec;

    /** For Flink, which calls {@link #readSnapshot} next. */
    public ValueSerializerSnapshot() {}

    ValueSerializerSnapshot(ValueCodec<T> codec) {
        this.codec = codec;
    }

    @Override
    public int getCurrentVersion() {
        return VERSION;
    }

    @Override
    public void writeSnapshot(DataOutputView out) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream objects = new ObjectOutputStream(bytes)) {
            objects.writeObject(codec());
        }
        WireBytes.write(bytes.toByteArray(), out);
    }

    @Override
    @SuppressWarnings("unchecked") // written by a snapshot of the same type
    public void readSnapshot(int readVersion, DataInputView in, ClassLoader classLoader) throws IOException {
        try (ObjectInputStream objects = new JobObjects(WireBytes.read(in), classLoader)) {
            codec = (ValueCodec<T>) objects.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException("the savepoint holds values of a codec that this version does not have", e);
        }
    }

    @Override
    public TypeSerializer<T> restoreSerializer() {
        return new ValueSerializer<>(codec());
    }

    @Override
    public TypeSerializerSchemaCompatibility<T> resolveSchemaCompatibility(TypeSerializerSnapshot<T> old) {
        return old instanceof ValueSerializerSnapshot<T> that && that.codec().equals(codec())
                ? TypeSerializerSchemaCompatibility.compatibleAsIs()
                : TypeSerializerSchemaCompatibility.incompatible();
    }

    private ValueCodec<T> codec() {
        return requireNonNull(codec, "the snapshot was not read yet");
    }

    /** Objects whose classes are in the job's jar. */
    private static final class JobObjects extends ObjectInputStream {

        private final ClassLoader classLoader;

        JobObjects(byte[] bytes, ClassLoader classLoader) throws IOException {
            super(new ByteArrayInputStream(bytes));
            this.classLoader = classLoader;
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass description) throws IOException, ClassNotFoundException {
            try {
                return Class.forName(description.getName(), false, classLoader);
            } catch (ClassNotFoundException e) {
                return super.resolveClass(description); // primitive types
            }
        }
    }
}
