package io.foreshard.controlplane.migrations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Trigger;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The values without the newer fields are those that release 0.6 writes. */
class MigrationCodecTest {
    private static final String STORED = """
            {"v":1,"migration":"%s","item":"anna:cart","source":"eu-1","sourceEpoch":3,"target":"us-1","state":"ABORTING","claim":1,"executor":"e",
             "finalVersion":0,"verdict":"%s","createdAt":1,"deadline":2,"stateSince":3,"cause":"%s","trigger":"%s","reason":"","epoch":7}""";

    @ParameterizedTest
    @CsvSource({
        "PROBATION, DEADLINE, true",
        "PROBATION, NOTHING_TO_MOVE, true",
        "PROBATION, STORE_FAILED, false",
        "CONFIDENT, DEADLINE, false"
    })
    void theCauseOfAStoredAbortSaysWhetherItDropsAShadow(String verdict, String cause, boolean drops) {
        MigrationRecord stored = decode(STORED.formatted("m", verdict, cause, "RUN"));

        assertEquals(drops, stored.dropsShadow());
        MigrationRecord opposite = stored.withDropsShadow(!drops);
        assertEquals(opposite, decode(MigrationCodec.encode(opposite, 7).toString(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "balance-1, OPERATOR, CAPACITY",
        "evacuation-1, POLICY, EVACUATION",
        "balance-1, RUN, RUN",
        "m, SIGN_UP, SIGN_UP"
    })
    void aStoredRecordHasItsRealTrigger(String id, String stored, String trigger) {
        assertEquals(
                trigger,
                decode(STORED.formatted(id, "CONFIDENT", "DEADLINE", stored))
                        .origin()
                        .trigger());
    }

    @Test
    void anOldCopyNamesTheTriggerOfItsMove() {
        MigrationRecord record = decode(STORED.formatted("m", "CONFIDENT", "PROCEEDED", "CAPACITY"));
        String written = MigrationCodec.encodeOldCopy(record).toString(StandardCharsets.UTF_8);

        assertEquals(Trigger.CAPACITY, MigrationCodec.triggerOfOldCopy(value(written)));
        assertEquals(Trigger.CAPACITY, MigrationCodec.triggerOfOldCopy(value("{\"v\":1,\"migration\":\"balance-1\"}")));
        assertEquals(Trigger.UNKNOWN, MigrationCodec.triggerOfOldCopy(value("{\"v\":1,\"migration\":\"m\"}")));
    }

    private static MigrationRecord decode(String json) {
        return MigrationCodec.decode(value(json)).record();
    }

    private static KeyValue value(String json) {
        var stored = io.etcd.jetcd.api.KeyValue.newBuilder()
                .setValue(ByteString.copyFromUtf8(json))
                .setModRevision(9);
        return new KeyValue(stored.build(), ByteSequence.EMPTY);
    }
}
