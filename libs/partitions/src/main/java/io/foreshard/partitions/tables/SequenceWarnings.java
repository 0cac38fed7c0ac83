package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.Finding.Severity;
import io.foreshard.partitions.tables.SequenceRelation.Parting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the sequences of a group that can give an id twice, or soon none. */
public final class SequenceWarnings {

    /** The warning comes when a sequence has used this many times the numbers that it has left. */
    private static final int MAX_USED_PER_LEFT = 9;

    private record Trouble(Predicate<SequenceFamily> applies, String problem, String remedy) {}

    private static final List<Trouble> TROUBLES = List.of(
            new Trouble(
                    SequenceFamily::repeatsNumbers,
                    "gives the same numbers in several partitions, so moves are refused, or inserts fail after one",
                    "run foreshard tables sequences"),
            new Trouble(
                    family -> !family.isComplete(),
                    "lacks a counterpart for the same columns in some partition, so nothing shows that the ids are separate",
                    "give all partitions the same sequences and defaults, and run foreshard tables sequences; list one that the group does not use under stay:"),
            new Trouble(
                    family -> family.has(Parting.DOUBTFUL),
                    "differs between partitions only in its remainder, so ids overlap if the application takes a block of ids for each number",
                    "if it does, as Hibernate does, run foreshard tables sequences with --ranges; otherwise: COMMENT ON SEQUENCE … IS '"
                            + SequenceRelation.NO_BLOCKS + "';"),
            new Trouble(
                    family -> family.has(Parting.UNPROVEN_RANGES) && !family.repeatsNumbers(),
                    "stands outside the range that its start declares in some partition, so it may have given another partition's numbers",
                    "if you have set it there, declare that with ALTER SEQUENCE … START WITH; otherwise run foreshard tables sequences with --ranges"),
            new Trouble(
                    family -> !family.lagging().isEmpty(),
                    "stands before ids of its range that rows already have",
                    "run foreshard tables sequences"),
            new Trouble(
                    family -> family.members().stream().anyMatch(one -> runsOut(family, one)),
                    "has less than a tenth of its numbers left in some partition",
                    "make the sequence and its columns bigint, or give that partition a new range above all others"),
            new Trouble(
                    family -> family.has(Parting.RANGES),
                    "has a range for each partition, so a customer's new ids can be lower than its earlier ones after a move",
                    "do not sort by these ids"));

    private SequenceWarnings() {}

    /** Returns one warning for each kind of trouble, which names all sequences that have it. */
    public static List<Finding> of(Map<PartitionId, TableGroupInstallation> partitions) {
        SequencePairing pairing = SequencePairing.read(partitions);
        Optional<Finding> unreadable = warning(
                pairing.unreadable().stream().map(Sequence::name),
                "cannot be read by this role in some partition, so it may give the same numbers as in another",
                "give it to the tables' owner with ALTER SEQUENCE … OWNER TO, grant that role USAGE of its schema, and run foreshard tables sequences; list one that the group does not use under stay:");
        return Stream.concat(
                        unreadable.stream(),
                        TROUBLES.stream().flatMap(trouble -> warning(trouble, pairing.families()).stream()))
                .toList();
    }

    /** Returns the names of the sequences that are not known to give each id only once. One without a counterpart counts if it fills a column. */
    public static List<String> unseparated(Map<PartitionId, TableGroupInstallation> partitions) {
        SequencePairing pairing = SequencePairing.read(partitions);
        Stream<String> unreadable = pairing.unreadable().stream().map(Sequence::name);
        Stream<String> unproven = pairing.families().stream()
                .filter(family -> !family.isSeparate()
                        || !family.lagging().isEmpty()
                        || (!family.isComplete() && family.fillsColumns()))
                .map(SequenceFamily::name);
        return Stream.concat(unreadable, unproven).distinct().sorted().toList();
    }

    private static boolean runsOut(SequenceFamily family, Sequence one) {
        long used = new SequenceRoom(one.start(), one.last()).size();
        return !one.cycles() && new SequenceRoom(one.last(), family.end(one)).size() <= used / MAX_USED_PER_LEFT;
    }

    private static Optional<Finding> warning(Trouble trouble, List<SequenceFamily> families) {
        return warning(
                families.stream().filter(trouble.applies()).map(SequenceFamily::name),
                trouble.problem(),
                trouble.remedy());
    }

    private static Optional<Finding> warning(Stream<String> sequences, String problem, String remedy) {
        List<String> names = sequences.distinct().sorted().toList();
        String subject = (names.size() == 1 ? "sequence " : "each of the sequences ") + String.join(", ", names);
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(Severity.WARNING, subject + " " + problem, remedy));
    }
}
