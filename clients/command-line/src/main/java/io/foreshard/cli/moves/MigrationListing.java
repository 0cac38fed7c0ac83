package io.foreshard.cli.moves;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.runtime.VisibleText;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prints the migrations under way for people and for programs: first those that are not over, the oldest first. Immutable.
 *
 * @param underWay judges what they wait for
 * @param reasons of requests, by the migration's id; those that are not known are left out
 */
record MigrationListing(MovesUnderWay underWay, Map<String, String> reasons) {

    static final String HEADER = "ITEM\tFROM -> TO\tSTATE\tATTEMPT\tMIGRATION\tREMARK";

    private static final ObjectMapper JSON = new ObjectMapper();

    private Comparator<StoredRecord> order() {
        return Comparator.comparing((StoredRecord stored) -> isOver(stored.record()))
                .thenComparing(stored -> stored.record().stateSince());
    }

    private boolean isOver(MigrationRecord record) {
        return record.state().compareTo(MigrationState.COOLDOWN) >= 0
                && record.state().compareTo(MigrationState.DONE) <= 0
                && !underWay.blockedCleanUps().containsKey(record.migrationId());
    }

    List<String> lines(List<StoredRecord> migrations) {
        return migrations.stream().sorted(order()).map(this::line).toList();
    }

    private String line(StoredRecord stored) {
        MigrationRecord record = stored.record();
        String remark = obstacle(record).map(why -> ", " + why).orElse("");
        return VisibleText.of(record.item()) + "\t"
                + record.sourceHome().partition() + " -> " + record.target() + "\t"
                + record.state() + " since " + record.stateSince() + "\tepoch " + stored.epoch() + " claim "
                + record.claim() + " of " + record.executor() + "\t" + record.migrationId() + "\tfor "
                + age(record) + (reason(record).isEmpty() ? "" : ", " + VisibleText.of(reason(record))) + remark;
    }

    private String reason(MigrationRecord record) {
        return reasons.getOrDefault(record.migrationId(), "");
    }

    private String age(MigrationRecord record) {
        Duration age = Duration.between(record.stateSince(), underWay.now());
        return age.toMinutes() < 2 ? Math.max(0, age.toSeconds()) + " s" : age.toMinutes() + " min";
    }

    /** Programs read these words, so they are not the sentences of the console. */
    private Optional<String> obstacle(MigrationRecord record) {
        List<Control> controls = underWay.stoppedBy(record);
        return Optional.ofNullable(underWay.blockedCleanUps().get(record.migrationId()))
                .filter(_ -> record.state().compareTo(MigrationState.FROZEN) >= 0)
                .map(reason -> "blocked: " + reason)
                .or(() -> controls.stream()
                        .filter(control -> control.kind() == ControlEntry.Kind.HOLD)
                        .findFirst()
                        .map(hold -> "held: " + hold.reason()))
                .or(() -> controls.isEmpty() ? Optional.empty() : Optional.of("paused"))
                .map(VisibleText::of);
    }

    String json(List<StoredRecord> migrations) {
        ArrayNode all = JSON.createArrayNode();
        for (StoredRecord stored : migrations.stream().sorted(order()).toList()) {
            MigrationRecord record = stored.record();
            all.addObject()
                    .put("item", record.item().key())
                    .put("source", record.sourceHome().partition().name())
                    .put("target", record.target().name())
                    .put("state", record.state().name())
                    .put("since", record.stateSince().toString())
                    .put("epoch", stored.epoch())
                    .put("claim", record.claim())
                    .put("executor", record.executor())
                    .put("migration", record.migrationId())
                    .put("obstacle", obstacle(record).orElse(null))
                    .put("reason", reason(record));
        }
        return all.toPrettyString();
    }
}
