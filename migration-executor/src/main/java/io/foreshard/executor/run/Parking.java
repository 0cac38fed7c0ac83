package io.foreshard.executor.run;

import com.google.common.collect.Lists;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.migration.ParkedRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Parks the migrations of this executor that only wait for the end of their cooldown, so that they cost it nothing however many there are. The
 * {@link OldCopySweeper} of the elected executor resumes them when they are due. For one thread; blocks.
 *
 * <p>One transaction compares and parks the records of up to 64 migrations. A cooldown of less than about three seconds is not parked.
 */
public final class Parking {

    /** A shorter wait is not worth two more changes in etcd. */
    private static final Duration MIN_WAIT = Duration.ofSeconds(2);

    private final ControlPlane plane;
    private final MigrationRunner runner;

    public Parking(ControlPlane plane, MigrationRunner runner) {
        this.plane = plane;
        this.runner = runner;
    }

    /** Parks all that may be parked. Call it about once per second, after the cooldowns that a policy forbids have been ended. */
    public void run() {
        Instant coolingAfter = runner.cooledIfSince().plus(MIN_WAIT);
        List<RunningMigration> waiting =
                runner.held().stream().filter(own -> own.mayPark(coolingAfter)).toList();
        Lists.partition(waiting, ParkedRecords.MAX_BATCH).forEach(batch -> park(batch, coolingAfter));
    }

    private void park(List<RunningMigration> batch, Instant coolingAfter) {
        List<RunningMigration> leaving = new ArrayList<>();
        List<ParkedRecord> records = new ArrayList<>();
        for (RunningMigration own : batch) {
            own.beginParking(coolingAfter).ifPresent(record -> {
                leaving.add(own);
                records.add(record);
            });
        }
        try {
            List<Boolean> parked = plane.parked().park(records, plane.claims()).join();
            for (int i = 0; i < leaving.size(); i++) {
                leaving.get(i).parked(parked.get(i));
            }
        } catch (RuntimeException unknown) {
            // They are parked, or else MigrationTakeover finds them without a lock.
            leaving.forEach(RunningMigration::halt);
            throw unknown;
        }
    }
}
