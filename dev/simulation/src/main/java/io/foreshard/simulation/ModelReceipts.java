package io.foreshard.simulation;

import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.ReceiptRules;
import io.foreshard.core.store.WriteOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The receipts of a model store. Mutable; guarded by its store. */
final class ModelReceipts {
    final ReceiptRules rules;

    private final StoreRules bugs;
    private final Map<UUID, Kept> bySender = new HashMap<>();

    private record Kept(Receipt receipt, long untilMillis) {}

    ModelReceipts(ReceiptRules rules, StoreRules bugs) {
        this.rules = rules;
        this.bugs = bugs;
    }

    boolean isLate(BatchId batch, long nowMillis) {
        return nowMillis > rules.deadline(batch.storeMillis()) && !bugs.has(Bug.LATE_BATCH_APPLIED);
    }

    boolean admits(BatchId batch) {
        return ReceiptRules.admits(of(batch), batch) || bugs.has(Bug.OLD_BATCH_APPLIED);
    }

    void note(BatchId batch, List<WriteOutcome> outcomes) {
        if (!bugs.has(Bug.BATCH_LEAVES_NO_RECEIPT)) {
            keep(batch, new Receipt(batch.number(), false, outcomes));
        }
    }

    Receipt inquire(BatchId batch) {
        Receipt found = ReceiptRules.afterInquiry(of(batch), batch);
        if (!found.equals(of(batch)) && !bugs.has(Bug.INQUIRY_CANCELS_NOTHING)) {
            keep(batch, found);
        }
        return found;
    }

    void trim(long nowMillis) {
        bySender.values().removeIf(kept -> kept.untilMillis() <= nowMillis);
    }

    /** Returns a step that takes all receipts back to their present state. */
    Runnable backUp() {
        Map<UUID, Kept> kept = Map.copyOf(bySender);
        return () -> {
            bySender.clear();
            bySender.putAll(kept);
        };
    }

    private Receipt of(BatchId batch) {
        Kept kept = bySender.get(batch.sender());
        return kept == null ? Receipt.NONE : kept.receipt();
    }

    private void keep(BatchId batch, Receipt receipt) {
        bySender.put(batch.sender(), new Kept(receipt, rules.keptUntil(batch, batch.storeMillis())));
    }
}
