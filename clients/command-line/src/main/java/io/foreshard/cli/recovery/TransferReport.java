package io.foreshard.cli.recovery;

import io.foreshard.operations.Words;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.transfer.TransferListener;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Counts what an export or an import does, and prints what it leaves out. Thread-safe. */
final class TransferReport implements TransferListener {

    private static final int MAX_SKIPPED_LINES = 20;

    private final PrintWriter out;
    private final ProgressLine progress;
    private final Set<String> printed = new HashSet<>();
    private long keys;
    private long skipped;
    private long failed;

    TransferReport(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.progress = new ProgressLine(err, "keys and rows");
    }

    @Override
    public synchronized void keyDone() {
        keys++;
        progress.add(1);
    }

    @Override
    public synchronized void rowsDone(long rows) {
        progress.add(rows);
    }

    @Override
    public synchronized void skipped(String subject, String why) {
        skipped++;
        if (printed.size() < MAX_SKIPPED_LINES && printed.add(subject + ": " + why)) {
            out.println(VisibleText.of("skipped " + subject + ": " + why));
        }
    }

    @Override
    public synchronized void failed(String subject, String why) {
        failed++;
        out.println(VisibleText.of("FAILED  " + subject + ": " + why));
    }

    /** Returns how many rows were transferred or skipped, counting a skipped customer once. */
    synchronized long rowsAndSkips() {
        return progress.count() - keys + skipped;
    }

    /** Prints the counts, and returns the exit code. A customer of whom nothing was found is most likely misspelled. */
    synchronized int end(String verb, Optional<String> customer) {
        out.println(verb + " " + Words.count(keys, "key") + " and " + Words.count(progress.count() - keys, "row") + "; "
                + Words.number(skipped) + " skipped, " + Words.number(failed) + " failed.");
        if (customer.isPresent() && progress.count() + skipped + failed == 0) {
            out.println(VisibleText.of("Customer " + customer.get() + " has no data there; check the spelling."));
            return 1;
        }
        return failed == 0 ? 0 : 1;
    }
}
