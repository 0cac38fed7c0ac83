package io.foreshard.analysis;

import io.foreshard.core.mobility.Accesses;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.mobility.RunChange;
import org.jspecify.annotations.Nullable;

/** Publishes the runs of accesses that are counted together: of each run its latest milestone only. */
final class RunMilestones {

    private final ItemContext item;
    private @Nullable RunChange pending;
    private long accessesBefore;
    private int publishedMilestone;

    RunMilestones(ItemContext item) {
        this.item = item;
        this.publishedMilestone = item.tracked().answers.milestone();
    }

    /** Notes what has answered some accesses, which the next record reports. */
    void answered(Accesses accesses, AnswerCounts counts, boolean isRemote) {
        item.tracked().answers = item.tracked().answers.plus(accesses, counts, isRemote);
    }

    /** The item's current run began or passed a milestone. */
    void changed(RunChange change) {
        RunChange before = pending;
        // Each beginning is a change: two runs that follow each other come from two regions.
        if (before != null && !before.run().region().equals(change.run().region())) {
            publish();
        }
        pending = change;
        accessesBefore = item.state().accesses() - change.run().length();
    }

    /** Publishes the last run, if it has changed or if the ledger would otherwise fall behind. */
    void publish() {
        int milestone = item.tracked().answers.milestone();
        if (pending == null && milestone > publishedMilestone) {
            item.state().runAt("answers" + milestone).ifPresent(this::changed);
        }
        publishedMilestone = milestone;
        RunChange change = pending;
        if (change != null) {
            String cause = AnalyzerRecords.runCause(change.run(), accessesBefore);
            item.results().run(AnalyzerRecords.run(item, change, cause));
        }
        pending = null;
    }
}
