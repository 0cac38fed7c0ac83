package io.foreshard.operations.ledger;

import io.foreshard.core.TimeScale;
import io.foreshard.operations.Servers;
import io.foreshard.operations.kafka.TopicTail;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/** Sums the ledger of the last week, or of its latest entries if the week has too many. Each call reads only the new entries. Thread-safe. */
public final class RecentLedger {

    private static final Duration PERIOD = Duration.ofDays(7);

    /** These take about 20 MB. */
    private static final int MAX_ENTRIES = 50_000;

    /** The status and the overview wait for the check of advised items. What it does not reach is left to the next call. */
    private static final Duration CHECK_BUDGET = Duration.ofSeconds(4);

    private final Servers servers;
    private final AdvisedHomes homes;
    private final TopicTail tail = new TopicTail(2L * MAX_ENTRIES);
    private final Deque<LedgerEntry> entries = new ArrayDeque<>();
    private boolean truncated;

    public RecentLedger(Servers servers) {
        this.servers = servers;
        this.homes = new AdvisedHomes(servers, CHECK_BUDGET);
    }

    public synchronized Benefit read(Instant now) {
        servers.scan(
                Topic.PLACEMENT_LEDGER,
                ledger -> tail.readNew(
                        ledger,
                        now.minus(PERIOD),
                        this::restart,
                        ledger.decoding(LedgerEntry.class, this::add, unreadable -> {})));
        TimeScale scale = servers.configuration().timeScale();
        Instant since = scale.toEventTime(now).minus(PERIOD);
        if (truncated && !entries.isEmpty()) {
            since = Collections.max(
                    List.of(since, Instant.ofEpochMilli(entries.getFirst().getEnd())));
        }
        LedgerTotals totals = new LedgerTotals(since.toEpochMilli());
        entries.forEach(totals::add);
        return totals.benefit(scale.toClockTime(since), homes.check(totals.advice(), now));
    }

    private void restart() {
        entries.clear();
        truncated = true;
    }

    private void add(LedgerEntry entry) {
        if (entry.getKind() != LedgerKind.REASON) {
            entries.addLast(entry);
        }
        if (entries.size() > MAX_ENTRIES) {
            entries.removeFirst();
            truncated = true;
        }
    }
}
