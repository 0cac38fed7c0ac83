package io.foreshard.operations.actions;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.PauseName;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Begins and ends named pauses, and says which pauses remain after one has ended. Thread-safe. */
public record PauseActions(Servers servers) {

    public String pause(PauseName name, Author author) {
        Optional<Control> earlier = pauses().stream()
                .filter(pause -> name.text().equals(pause.name()))
                .findFirst();

        if (!new ControlKeys(servers.etcd(), author.name()).pause(name, author.reason())) {
            throw OperationException.refused(PauseName.MAX_IN_FORCE
                    + " pauses have a name already, which is the limit; foreshard status lists them");
        }
        return "migrations are paused: everything, under the name " + name
                + earlier.map(Control::describeReplacement).orElse("");
    }

    /** A name that is not in force is no error, so that a script can end its pause without knowing how far it came. */
    public String resume(PauseName name) {
        boolean hasEnded = new ControlKeys(servers.etcd()).resume(name);
        return (hasEnded ? "this pause has ended: " + name : "there is no pause named " + name) + remaining(pauses());
    }

    /** Returns the answer to a plain resume, which must not claim that everything moves again while a named pause remains. */
    public String describeResumptionOfAll() {
        List<Control> pauses = pauses();
        boolean isAnyNamed = pauses.stream().anyMatch(pause -> pause.name() != null);
        return "this pause has ended: " + (isAnyNamed ? "the one without a name" : "everything") + remaining(pauses);
    }

    /** Returns the end of a sentence that lists the named pauses, or nothing if there is none. */
    public String remainingNamed() {
        return remaining(pauses().stream().filter(pause -> pause.name() != null).toList());
    }

    private static String remaining(List<Control> pauses) {
        return pauses.isEmpty()
                ? ""
                : pauses.stream().map(PauseActions::label).collect(Collectors.joining(", ", "; still paused: ", ""));
    }

    private static String label(Control pause) {
        if (pause.kind() != ControlEntry.Kind.PAUSE_ALL) {
            return pause.subject();
        }
        return pause.name() == null ? "everything (without a name)" : "everything (--name " + pause.name() + ")";
    }

    private List<Control> pauses() {
        return Controls.read(servers, Instant.now()).all().stream()
                .filter(control -> control.kind().isPause())
                .toList();
    }
}
