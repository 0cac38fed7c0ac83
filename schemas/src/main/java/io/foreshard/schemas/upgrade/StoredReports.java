package io.foreshard.schemas.upgrade;

import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MigrationEvent;
import org.apache.avro.Schema;
import org.apache.kafka.common.header.Headers;

/** Completes the records of {@code customer-reports}, and the records within them. */
final class StoredReports {
    private StoredReports() {}

    static void fill(CustomerReport report, Schema written, Headers headers) {
        for (MigrationEvent move : report.getMoves()) {
            RecordUpgrades.fill(move, written.getField("moves").schema().getElementType(), headers);
        }
    }
}
