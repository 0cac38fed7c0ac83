package io.foreshard.flink.wire;

import io.foreshard.schemas.AccessLogReport;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.RegionLog;
import io.foreshard.schemas.codec.ExcludedHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Inside the analyzer, the records that {@code accessLogs.only} excludes are counted like a further reason for rejection, so savepoints keep their form. They are
 * no dead letters, however, so a published report has them in a header instead.
 */
public final class ExcludedRecords {

    /** Their key in {@link LogCounts#rejected}. */
    public static final String REASON = "EXCLUDED";

    private ExcludedRecords() {}

    /** Returns a report as it is published. */
    public static Outgoing<CustomerReport> moveToHeader(CustomerReport report) {
        AccessLogReport logs = report.getLogs();
        if (logs == null) {
            return Outgoing.of(report);
        }
        Map<String, Long> excluded = new TreeMap<>();
        List<RegionLog> regions = new ArrayList<>();
        for (RegionLog log : logs.getRegions()) {
            Map<String, Long> rejected = new TreeMap<>(log.getRejected());
            excluded.put(ExcludedHeader.keyOf(log), Objects.requireNonNullElse(rejected.remove(REASON), 0L));
            regions.add(RegionLog.newBuilder(log).setRejected(rejected).build());
        }
        CustomerReport published = CustomerReport.newBuilder(report)
                .setLogs(new AccessLogReport(logs.getSince(), regions))
                .build();
        return Outgoing.of(published).withHeader(ExcludedHeader.NAME, ExcludedHeader.format(excluded));
    }
}
