package io.foreshard.operations.ledger;

import io.foreshard.operations.Words;
import io.foreshard.operations.ledger.AdvisedMove.Basis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The moves that the planner has advised, one per item. Immutable.
 *
 * @param moves ordered by their savings, the highest first; those with assumed homes come last
 * @param failure why a server could not be asked for the items' data; absent if none has failed
 */
public record Advice(List<AdvisedMove> moves, @Nullable String failure) {

    private static final Comparator<AdvisedMove> ORDER = Comparator.comparing(
                    (AdvisedMove move) -> move.basis() == Basis.ASSUMED)
            .thenComparing(AdvisedMove::predictedMillis, Comparator.reverseOrder())
            .thenComparing(AdvisedMove::customer)
            .thenComparing(AdvisedMove::item);

    public Advice {
        moves = moves.stream().sorted(ORDER).toList();
    }

    /** Sums the advice whose homes are not known to be assumed. */
    Benefit.AdviceSum counted() {
        return sum(Set.of(Basis.STORED, Basis.UNCHECKED));
    }

    Benefit.AdviceSum assumed() {
        return sum(Set.of(Basis.ASSUMED));
    }

    Benefit.AdviceSum unchecked() {
        return sum(Set.of(Basis.UNCHECKED));
    }

    private Benefit.AdviceSum sum(Set<Basis> bases) {
        var savings = moves.stream()
                .filter(move -> bases.contains(move.basis()))
                .mapToDouble(AdvisedMove::predictedMillis)
                .summaryStatistics();
        return new Benefit.AdviceSum(savings.getCount(), savings.getSum());
    }

    public List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        if (counted().moves() > 0) {
            sentences.add("The planner has advised " + describe(counted()) + ".");
        }
        sentences.addAll(caveats());
        return sentences;
    }

    /** Returns the sentences that follow the counted sum. */
    List<String> caveats() {
        List<String> sentences = new ArrayList<>();
        if (unchecked().moves() > 0) {
            sentences.add(
                    Words.sentence("That includes " + describe(unchecked()) + " for items whose data was not checked: "
                            + Objects.requireNonNullElse(failure, "the time did not suffice")));
        }
        if (assumed().moves() > 0) {
            sentences.add("Advice for items without data is not counted, since their homes are only assumed: "
                    + describe(assumed()) + ".");
        }
        return sentences;
    }

    private static String describe(Benefit.AdviceSum sum) {
        return Words.count(sum.moves(), "move") + " with a predicted saving of "
                + LedgerTotals.seconds(sum.savingMillis());
    }
}
