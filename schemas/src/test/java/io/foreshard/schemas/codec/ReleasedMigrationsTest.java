package io.foreshard.schemas.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.RequestPurpose;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests and events in the schemas of release 0.6 get the facts that this release read from their ids and sentences. */
class ReleasedMigrationsTest {
    private static final Schema EVENT = StoredVersion.of(10, "MigrationEvent").schema();
    private static final Schema REQUEST =
            StoredVersion.of(7, "MigrationRequest").schema();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROBATION | FROZEN    | PROCEEDED       | ''                                                               | PENDING |
            PROBATION | COMMITTED | PROCEEDED       | ''                                                               | MOVED   |
            CONFIDENT | DONE      | REPLACED        | ''                                                               | MOVED   |
            CONFIDENT | REFUSED   | EXPIRED         | ''                                                               | REFUSED |
            PROBATION | ABORTING  | DEADLINE        | ''                                                               | DROPPED |
            CONFIDENT | ABORTING  | DEADLINE        | ''                                                               | ABORTED |
            PROBATION | ABORTED   | DEADLINE        | the shadow was confirmed, but the cutover did not come in time   | ABORTED |
            PROBATION | ABORTED   | DEADLINE        | the last try failed: lock timeout                                | ABORTED | lock timeout
            PROBATION | ABORTED   | NOTHING_TO_MOVE | ''                                                               | DROPPED |
            PROBATION | ABORTED   | ABORT_REQUESTED | cancelled by an operator: a move to another target was requested | DROPPED |
            PROBATION | ABORTED   | ABORT_REQUESTED | cancelled by ann; the last try failed: no answer                 | ABORTED | no answer
            PROBATION | ABORTED   | STORE_FAILED    | permission denied                                                | ABORTED |
            """)
    void anEventGetsItsOutcome(
            String verdict,
            String state,
            String cause,
            String detail,
            MoveOutcome outcome,
            @Nullable String lastFailure) {
        MigrationEvent event = read(
                MigrationEvent.class,
                EVENT,
                Map.of("verdict", verdict, "state", state, "cause", cause, "detail", detail));

        assertEquals(outcome, event.getOutcome());
        assertEquals(lastFailure, event.getLastFailure());
    }

    @ParameterizedTest
    @CsvSource({
        "m-probation, CONFIRMED_EARLY, true",
        "m-probation-confirmation, MIGRATION_IN_PROGRESS, true",
        "m-probation-confirmation, MAP_CHANGED, true",
        "m-probation-confirmation, EXPIRED, false",
        "m-confirmation, MAP_CHANGED, false"
    })
    void theRefusalOfAMovesOtherRequestIsRedundant(String id, String cause, boolean isRedundant) {
        MigrationEvent event =
                read(MigrationEvent.class, EVENT, Map.of("migrationId", id, "state", "REFUSED", "cause", cause));

        assertEquals(isRedundant, event.getRedundant());
    }

    @ParameterizedTest
    @CsvSource({
        "balance-1, OPERATOR, CAPACITY,, false",
        "evacuation-1, POLICY, EVACUATION,, false",
        "sign-up-1, POLICY, SIGN_UP,, false",
        "evacuation-1, SCORE, NONE,, false",
        "m-probation-confirmation, RUN, NONE, m-probation, false",
        "whole/1, OPERATOR, NONE,, true",
        "whole, OPERATOR, NONE,, false"
    })
    void aRequestGetsWhatItsIdSaid(
            String id, String trigger, RequestPurpose purpose, @Nullable String confirms, boolean isPart) {
        MigrationRequest request =
                read(MigrationRequest.class, REQUEST, Map.of("id", id, "trigger", trigger, "group", "whole"));

        assertEquals(purpose, request.getPurpose());
        assertEquals(confirms, request.getConfirms());
        assertEquals(isPart, request.getPartOfCustomerMove());
    }

    @Test
    void theIdOfAPresentRequestMeansNothing() {
        Map<String, String> fields = Map.of("id", "balance-1", "trigger", "OPERATOR", "purpose", "NONE");

        assertEquals(
                RequestPurpose.NONE,
                read(MigrationRequest.class, MigrationRequest.getClassSchema(), fields)
                        .getPurpose());
    }

    private static <T extends SpecificRecord> T read(Class<T> type, Schema written, Map<String, String> fields) {
        GenericRecord record = ExampleRecords.of(written);
        fields.forEach((name, text) -> {
            Schema field = written.getField(name).schema();
            record.put(name, field.getType() == Schema.Type.ENUM ? new GenericData.EnumSymbol(field, text) : text);
        });
        return RecordCodec.of(type).decode(GenericRecords.encode(record));
    }
}
