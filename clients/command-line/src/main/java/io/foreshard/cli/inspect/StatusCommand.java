package io.foreshard.cli.inspect;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.JobTimeout;
import io.foreshard.operations.Operations;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.ledger.Benefit;
import io.foreshard.operations.status.Health;
import io.foreshard.operations.status.Status;
import io.foreshard.runtime.TextTable;
import io.foreshard.runtime.VisibleText;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = "Says whether every part works, what is stuck or paused, and what placement has saved.",
        footerHeading = "%nExamples:%n",
        footer = {"  foreshard status", "  foreshard status --json"},
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:All parts work.",
            "1:A part has failed (FAILED) or could not be checked (UNKNOWN), or another error.",
            "2:Wrong use.",
            "3:Nothing has failed, but there is a warning."
        })
public final class StatusCommand extends DeploymentCommand {

    private static final int WARNING = 3;

    @Option(names = "--json", description = "As a JSON object")
    private boolean json;

    @Mixin
    private JobTimeout timeout = new JobTimeout();

    @Override
    protected int run() {
        Status status;
        try (Operations operations = timeout.open(this)) {
            status = operations.status();
        }
        if (json) {
            out().println(OperationsJson.text(status));
        } else {
            print(status);
        }
        return switch (status.health()) {
            case OK -> 0;
            case WARNING -> WARNING;
            case UNKNOWN, FAILED -> 1;
        };
    }

    private void print(Status status) {
        out().println(status.summary());
        for (Control control : status.controls()) {
            if (control.warning() != null) {
                out().println(VisibleText.of("Warning: " + control.warning()));
            }
        }
        out().println();
        TextTable table = new TextTable("STATE", "PART", "FINDING");
        for (Status.Part part : status.parts()) {
            table.add(part.health() == Health.OK ? "ok" : part.health().name(), part.name(), part.text());
        }
        table.print(out());
        printSection(
                "Stuck moves",
                status.stuckMoves().stream()
                        .map(move -> move.customer() + ":" + move.item() + "  " + move.text() + " " + move.obstacle())
                        .toList());
        List<String> controls = status.controls().stream().map(Control::text).toList();
        boolean known = status.parts().stream()
                .filter(part -> part.kind() == Status.Kind.ETCD)
                .allMatch(part -> part.health() == Health.OK);
        printSection(
                "Set by operators",
                controls.isEmpty() && known ? List.of("Nothing is paused, held, drained or limited.") : controls);
        Benefit benefit = status.benefit();
        if (benefit != null) {
            printSection("Benefit since " + benefit.since().truncatedTo(ChronoUnit.SECONDS), benefit.sentences());
        }
    }
}
