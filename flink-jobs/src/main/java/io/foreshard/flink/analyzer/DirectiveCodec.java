package io.foreshard.flink.analyzer;

import io.foreshard.flink.wire.RecordType;
import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.ShardMapChange;
import java.io.IOException;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/** {@link Directive}s on their way to all instances. */
record DirectiveCodec() implements ValueCodec<Directive> {

    static final ValueType<Directive> TYPE = ValueType.of(Directive.class, new DirectiveCodec());

    private static final int TICK = 0;
    private static final int RULE = 1;
    private static final int PARAMETERS = 2;
    private static final int LOST_QUERIES = 3;
    private static final int LOST_MAP_CHANGES = 4;

    private static final TypeSerializer<ShardMapChange> RULE_SERIALIZER =
            RecordType.ofRecord(ShardMapChange.class).serializer();
    private static final TypeSerializer<AnalyzerParameters> PARAMETERS_SERIALIZER =
            RecordType.ofRecord(AnalyzerParameters.class).serializer();

    @Override
    public void write(Directive directive, DataOutputView out) throws IOException {
        if (directive instanceof Directive.Rule rule) {
            out.writeByte(RULE);
            RULE_SERIALIZER.serialize(rule.change(), out);
        } else if (directive instanceof Directive.Parameters given) {
            out.writeByte(PARAMETERS);
            PARAMETERS_SERIALIZER.serialize(given.parameters(), out);
        } else if (directive instanceof Directive.LostQueries lost) {
            out.writeByte(LOST_QUERIES);
            out.writeLong(lost.untilMillis());
        } else if (directive instanceof Directive.LostMapChanges) {
            out.writeByte(LOST_MAP_CHANGES);
        } else {
            out.writeByte(TICK);
        }
    }

    @Override
    public Directive read(DataInputView in) throws IOException {
        int kind = in.readByte();
        return switch (kind) {
            case TICK -> new Directive.Tick();
            case RULE -> new Directive.Rule(RULE_SERIALIZER.deserialize(in));
            case PARAMETERS -> new Directive.Parameters(PARAMETERS_SERIALIZER.deserialize(in));
            case LOST_QUERIES -> new Directive.LostQueries(in.readLong());
            case LOST_MAP_CHANGES -> new Directive.LostMapChanges();
            default -> throw new IOException("directive of kind " + kind + ": expected 0 to " + LOST_MAP_CHANGES);
        };
    }
}
