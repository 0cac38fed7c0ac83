package io.foreshard.operations.actions;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.core.ItemId;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The pauses, holds, drains and limits that are in force, in words. Immutable. */
public record Controls(List<Control> all) {

    /** A pause that has lasted longer has most likely been forgotten, or left behind by a script. */
    private static final Duration MAX_PAUSE_AGE = Duration.ofHours(6);

    public static Controls read(Servers servers, Instant now) {
        return new Controls(new ControlKeys(servers.etcd())
                .entries().stream().map(entry -> describe(entry, now)).toList());
    }

    public static Control describe(ControlEntry entry, Instant now) {
        String what = switch (entry.kind()) {
            case PAUSE_ALL ->
                "All moves are paused"
                        + entry.name().map(name -> " under the name " + name).orElse("");
            case PAUSE_REGION -> "Moves from and to " + entry.subject() + " are paused";
            case PAUSE_ITEM -> "Moves of " + entry.subject() + " are paused";
            case HOLD -> entry.subject() + " is held";
            case DRAIN -> "Partition " + entry.subject() + " is drained";
            case EVACUATION -> "Partition " + entry.subject() + " is being evacuated";
            case LIMIT ->
                "The limit " + entry.subject() + " is set to " + entry.value().orElse(0);
        };
        String text = what
                + entry.by().map(name -> " by " + name).orElse("")
                + entry.since().map(time -> " since " + Words.time(time, now)).orElse("")
                + (entry.reason().isEmpty() ? "" : ": " + entry.reason());
        return new Control(
                entry.kind(),
                entry.subject(),
                entry.name().orElse(null),
                entry.by().orElse(null),
                entry.since().orElse(null),
                entry.reason(),
                Words.sentence(text),
                warning(entry, now).orElse(null));
    }

    /** A pause whose value cannot be read may be of any age. */
    private static Optional<String> warning(ControlEntry entry, Instant now) {
        Optional<Duration> age = entry.since().map(since -> Duration.between(since, now));
        if (!entry.kind().isPause()
                || age.filter(known -> known.compareTo(MAX_PAUSE_AGE) <= 0).isPresent()) {
            return Optional.empty();
        }
        String which = entry.name()
                .map(name -> "named " + name)
                .orElse("of " + (entry.subject().isEmpty() ? "everything" : entry.subject()));
        return Optional.of("The pause " + which
                + age.map(known -> " has lasted " + Words.duration(known)).orElse(" is of unknown age")
                + ". If it was forgotten, end it with: "
                + resumption(entry.kind(), entry.subject(), entry.name().orElse(null)));
    }

    /** Returns the command that ends a hold or a pause. */
    public static String commandToEnd(Control control) {
        return control.kind() == ControlEntry.Kind.HOLD
                ? "foreshard hold " + Words.argument(control.subject()) + " --end"
                : resumption(control.kind(), control.subject(), control.name());
    }

    private static String resumption(ControlEntry.Kind kind, String subject, @Nullable String name) {
        return "foreshard resume"
                + switch (kind) {
                    case PAUSE_REGION -> " --region " + subject;
                    case PAUSE_ITEM -> " --item " + Words.argument(subject);
                    default -> name == null ? "" : " --name " + name;
                };
    }

    public boolean has(ControlEntry.Kind kind, String subject) {
        return all.stream()
                .anyMatch(control -> control.kind() == kind && control.subject().equals(subject));
    }

    /** Returns the one without a name, which another of this kind and subject would replace. */
    public Optional<Control> find(ControlEntry.Kind kind, String subject) {
        return all.stream()
                .filter(control ->
                        control.kind() == kind && control.subject().equals(subject) && control.name() == null)
                .findFirst();
    }

    /** Returns those that concern an item which is in, or goes to, one of these partitions and regions. What is set for a customer concerns all its items. */
    public List<Control> concerning(ItemId item, Collection<String> partitions, Collection<String> regions) {
        return all.stream()
                .filter(control -> switch (control.kind()) {
                    case PAUSE_ALL -> true;
                    case PAUSE_REGION -> regions.contains(control.subject());
                    case PAUSE_ITEM, HOLD ->
                        control.subject().equals(item.key())
                                || control.subject().equals(new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER).key());
                    case DRAIN, EVACUATION -> partitions.contains(control.subject());
                    case LIMIT -> false;
                })
                .toList();
    }

    /** Returns the first hold or pause that keeps the item from moving between these regions. */
    public Optional<Control> stopping(ItemId item, Collection<String> regions) {
        return concerning(item, List.of(), regions).stream().findFirst();
    }
}
