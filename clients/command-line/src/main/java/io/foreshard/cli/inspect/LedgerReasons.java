package io.foreshard.cli.inspect;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects from the ledger why the items of one customer have stayed where they are. Not thread-safe. */
final class LedgerReasons {

    /** Only this many reasons are kept, the latest ones. */
    private static final int MAX_REASONS = 100;

    private final String customer;
    private final long sinceMillis;
    private final Map<String, LedgerEntry> byId = new LinkedHashMap<>();

    LedgerReasons(String customer, long sinceMillis) {
        this.customer = customer;
        this.sinceMillis = sinceMillis;
    }

    void add(LedgerEntry entry) {
        if ((entry.getKind() == LedgerKind.REASON || entry.getKind() == LedgerKind.ADVICE)
                && entry.getCustomerId().equals(customer)
                && entry.getEnd() >= sinceMillis) {
            byId.putIfAbsent(entry.getId(), entry);
            if (byId.size() > MAX_REASONS) {
                byId.remove(byId.keySet().iterator().next());
            }
        }
    }

    String text() {
        if (byId.isEmpty()) {
            return "The ledger has no reason for customer " + VisibleText.of(customer)
                    + ". The planner records one when accesses come from afar and the item does not follow.\n";
        }
        return byId.values().stream()
                .map(entry -> timeOf(entry) + " " + VisibleText.of(customer + ":" + entry.getItemId()) + " stays in "
                        + entry.getPreviousRegion() + " and does not move to " + entry.getRegion() + ": "
                        + reasonOf(entry) + "\n")
                .collect(Collectors.joining());
    }

    String json() {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        byId.values()
                .forEach(entry -> all.addObject()
                        .put("time", timeOf(entry).toString())
                        .put("item", entry.getItemId())
                        .put("home", entry.getPreviousRegion())
                        .put("wanted", entry.getRegion())
                        .put("advised", entry.getKind() == LedgerKind.ADVICE)
                        .put("reason", reasonOf(entry)));
        return all.toPrettyString();
    }

    private static String reasonOf(LedgerEntry entry) {
        return entry.getKind() == LedgerKind.ADVICE
                ? "the planner would move it, but it only advises; " + entry.getReason()
                : entry.getReason();
    }

    private static Instant timeOf(LedgerEntry entry) {
        return Instant.ofEpochMilli(entry.getEnd()).truncatedTo(ChronoUnit.SECONDS);
    }
}
