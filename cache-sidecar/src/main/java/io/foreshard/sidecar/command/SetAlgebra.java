package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.types.Scores;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.resp.Reply;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Unions, intersections and differences of sets and sorted sets. The values of a result are scores, and a member of a set has the score 1. Immutable.
 *
 * @param weights by which the scores of each input are multiplied
 * @param aggregate combines the scores of a member
 */
record SetAlgebra(List<ElementDraft> inputs, List<Double> weights, DoubleBinaryOperator aggregate) {

    /** What is computed. */
    enum Operation {
        UNION,
        INTERSECTION,
        DIFFERENCE
    }

    SetAlgebra(List<ElementDraft> inputs) {
        this(inputs, Collections.nCopies(inputs.size(), 1.0), SetAlgebra::sum);
    }

    /** As in Redis, infinities of both signs add up to 0. */
    static double sum(double first, double second) {
        return zeroIfUndefined(first + second);
    }

    private static double zeroIfUndefined(double score) {
        return Double.isNaN(score) ? 0 : score;
    }

    /** Returns the result, sorted by name. */
    Elements compute(Operation operation) throws CommandException {
        return switch (operation) {
            case UNION -> union();
            case INTERSECTION -> filter(smallestFirst(), true);
            case DIFFERENCE -> filter(IntStream.range(0, inputs.size()).boxed().toList(), false);
        };
    }

    /** Redis adds the scores in this order too. */
    private List<Integer> smallestFirst() {
        return IntStream.range(0, inputs.size())
                .boxed()
                .sorted(Comparator.comparingInt(i -> inputs.get(i).count()))
                .toList();
    }

    private double score(int input, Bytes value) {
        return weights.get(input) * (value.length() == 0 ? 1 : Scores.decode(value));
    }

    private Elements weighted(int input, Elements members) {
        Elements.Builder weighted = new Elements.Builder();
        members.forEach(member ->
                weighted.add(new Element(member.name(), Scores.encode(zeroIfUndefined(score(input, member.value()))))));
        return weighted.build();
    }

    /** Keeps the members of the first input that all others have, or that none has. Of the others, only those names are read. */
    private Elements filter(List<Integer> order, boolean keepsCommon) {
        Elements result =
                weighted(order.getFirst(), inputs.get(order.getFirst()).all());
        List<Integer> others = order.subList(1, order.size());
        List<Bytes> names = result.names();
        var _ = ElementSelection.forEach(
                others, input -> inputs.get(input).getAll(names).size());
        for (int input : others) {
            List<@Nullable Bytes> values = inputs.get(input).getAll(result.names());
            Elements.Builder kept = new Elements.Builder();
            for (int i = 0; i < values.size(); i++) {
                Bytes value = values.get(i);
                if (keepsCommon && value != null) {
                    kept.add(combined(result.get(i), score(input, value)));
                } else if (!keepsCommon && value == null) {
                    kept.add(result.get(i));
                }
            }
            result = kept.build();
        }
        return result;
    }

    private Element combined(Element member, double score) {
        return new Element(member.name(), Scores.encode(aggregate.applyAsDouble(Scores.decode(member.value()), score)));
    }

    private Elements union() throws CommandException {
        List<Elements> all = ElementSelection.forEach(inputs, ElementDraft::all);
        Elements result = Elements.NONE;
        for (int input : smallestFirst()) {
            result = merge(result, weighted(input, all.get(input)));
            if (result.contentBytes() > 2 * MutationRules.MAX_VALUE_BYTES) {
                throw new CommandException(Drafts.TOO_LARGE);
            }
        }
        return result;
    }

    private Elements merge(Elements first, Elements second) {
        Elements.Builder merged = new Elements.Builder();
        int at = 0;
        for (Element member : second) {
            while (at < first.size() && first.name(at).compareTo(member.name()) < 0) {
                merged.add(first.get(at++));
            }
            boolean isShared = at < first.size() && first.name(at).equals(member.name());
            merged.add(isShared ? combined(first.get(at++), Scores.decode(member.value())) : member);
        }
        first.subList(at, first.size()).forEach(merged::add);
        return merged.build();
    }

    /** Returns the reply of SINTERCARD and ZINTERCARD. */
    static Reply cardinality(List<ElementDraft> inputs, long limit) throws CommandException {
        int count = new SetAlgebra(inputs).compute(Operation.INTERSECTION).size();
        return new Reply.Amount(limit == 0 ? count : Math.min(limit, count));
    }

    /** Returns the LIMIT of SINTERCARD or ZINTERCARD, whose options begin here, or 0. */
    static long limit(Arguments arguments, int start) throws CommandException {
        long limit = 0;
        for (int i = start; i < arguments.count(); i += 2) {
            Arguments.requireSyntax(arguments.hasOption(i, "limit", 1));
            limit = arguments.atLeast(0, i + 1, "ERR LIMIT can't be negative");
        }
        return limit;
    }
}
