package io.foreshard.flink.planner;

import io.foreshard.flink.wire.RecordTypeSerializer;
import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.ShardMapChange;
import java.io.IOException;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/** {@link PlannerRecord} between operators: its kind, then the record. */
record PlannerRecordCodec() implements ValueCodec<PlannerRecord> {

    static final ValueType<PlannerRecord> TYPE = ValueType.of(PlannerRecord.class, new PlannerRecordCodec());

    /** The index stands for the kind, also in unaligned checkpoints: add new ones at the end. */
    private static final List<Class<? extends SpecificRecord>> KINDS = List.of(
            MobilityScore.class,
            AccessRun.class,
            AccessAnomaly.class,
            ShardMapChange.class,
            MigrationEvent.class,
            PlacementPolicy.class,
            PartitionStatus.class,
            CustomerQuery.class);

    @SuppressWarnings("unchecked") // each is used for its own kind only
    private static final List<RecordTypeSerializer<SpecificRecord>> SERIALIZERS = KINDS.stream()
            .map(kind -> new RecordTypeSerializer<>((Class<SpecificRecord>) kind))
            .toList();

    @Override
    public void write(PlannerRecord record, DataOutputView out) throws IOException {
        int kind = KINDS.indexOf(record.value().getClass());
        out.writeByte(kind);
        SERIALIZERS.get(kind).serialize(record.value(), out);
    }

    @Override
    public PlannerRecord read(DataInputView in) throws IOException {
        return PlannerRecord.of(SERIALIZERS.get(in.readUnsignedByte()).deserialize(in));
    }
}
