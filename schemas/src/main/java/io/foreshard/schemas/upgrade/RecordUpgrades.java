package io.foreshard.schemas.upgrade;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MobilityScore;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.common.header.Headers;

/**
 * Fills the fields that a record's writer did not know. {@code RecordCodec} calls it for every record that has another schema than the present one, so no
 * reader has to. Thread-safe.
 */
public final class RecordUpgrades {
    /**
     * Fills the fields of one kind of record in place. The writer may also be a later release, so an upgrade only touches a field that the written schema lacks.
     * A malformed header or text leaves the field at its default.
     */
    @FunctionalInterface
    private interface Upgrade<T> {
        void fill(T record, Schema written, Headers headers);
    }

    private static final Map<Class<?>, Upgrade<SpecificRecord>> UPGRADES = Map.ofEntries(
            upgrade(AccessAnomaly.class, StoredAnomalies::fill),
            upgrade(MobilityScore.class, StoredScores::fill),
            upgrade(CustomerReport.class, StoredReports::fill),
            upgrade(MigrationRequest.class, StoredMigrations::fillRequest),
            upgrade(MigrationEvent.class, StoredMigrations::fillEvent));

    private RecordUpgrades() {}

    private static <T> Map.Entry<Class<?>, Upgrade<SpecificRecord>> upgrade(Class<T> type, Upgrade<T> upgrade) {
        return Map.entry(type, (record, written, headers) -> upgrade.fill(type.cast(record), written, headers));
    }

    /**
     * Completes a record that has just been decoded, and that nothing else holds yet.
     *
     * @param written the schema of its writer
     * @param headers its headers in Kafka, which are empty if it comes from elsewhere
     */
    public static void fill(SpecificRecord record, Schema written, Headers headers) {
        Upgrade<SpecificRecord> upgrade = UPGRADES.get(record.getClass());
        if (upgrade != null) {
            upgrade.fill(record, written, headers);
        }
    }
}
