package io.foreshard.operations.explain;

import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Policy;
import io.foreshard.operations.demand.AnomalyList;
import io.foreshard.operations.moves.LiveMove;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.operations.sizes.Whereabouts;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a customer lives, and why. Immutable.
 *
 * @param exists whether any store holds data of the customer, or of the item that was asked for; absent if a store has not answered or an erasure has not ended
 * @param controlGroup whether the customer is in the control group, which the planner never moves
 * @param newItemsPartition where new items of the customer are created
 * @param sentences what applies to the whole customer
 * @param items a limited number of its items, the busiest first
 * @param moreItems whether the customer has items that are not listed
 * @param moves the latest moves and failed attempts, the oldest first
 * @param warnings a sentence for each job or server that did not answer, so that the explanation is incomplete
 * @param anomalies what could not be read of them is among their own gaps, and is no warning
 * @param whole the customer as a whole; absent if one item was asked for, or if no data of the customer was found
 */
public record Explanation(
        Instant time,
        String customer,
        @Nullable Boolean exists,
        boolean controlGroup,
        String newItemsPartition,
        List<String> sentences,
        List<Item> items,
        boolean moreItems,
        List<PastMove> moves,
        List<String> warnings,
        AnomalyList anomalies,
        @Nullable Whole whole) {

    public Explanation {
        sentences = List.copyOf(sentences);
        items = List.copyOf(items);
        moves = List.copyOf(moves);
        warnings = List.copyOf(warnings);
    }

    /**
     * The customer as a whole.
     *
     * @param partition its home
     * @param shares its data by partition
     * @param held whether an operator holds the whole customer
     * @param moving whether a move of the whole customer is under way
     * @param reversible whether a move has brought it to its home, and no other is under way
     * @param stay why it does not move now; absent if nothing stops it and it is being moved, or the planner has no answer
     */
    public record Whole(
            String partition,
            String region,
            List<Whereabouts.Share> shares,
            boolean held,
            boolean moving,
            boolean reversible,
            @Nullable Stay stay) {

        public Whole {
            shares = List.copyOf(shares);
        }
    }

    /**
     * One item of the customer.
     *
     * @param since when it moved to its home; absent if it has never moved, or if that is no longer known
     * @param policy the policy that counts for it
     * @param controls the holds, pauses and drains that concern it
     * @param demand by region; empty if the analyzer knows no access
     * @param score its mobility score, from 0 to 1
     * @param scoreReason absent unless the score differs from what the forecasts give
     * @param threshold the score from which it may move
     * @param move the move that is under way or cooling down
     * @param stay why it does not move now; absent while it is being moved
     * @param sentences all of this in words
     */
    public record Item(
            String item,
            String partition,
            String region,
            @Nullable Instant since,
            @Nullable Policy policy,
            List<Control> controls,
            List<Demand> demand,
            @Nullable Double score,
            @Nullable String scoreReason,
            double threshold,
            @Nullable Instant nextScoreAt,
            @Nullable LiveMove move,
            @Nullable Stay stay,
            List<String> sentences) {

        public Item {
            controls = List.copyOf(controls);
            demand = List.copyOf(demand);
            sentences = List.copyOf(sentences);
        }
    }

    /**
     * Why an item does not move now.
     *
     * @param code names the kind of reason, for programs
     * @param text the reason as a sentence
     * @param until when that may change; absent if only new accesses or an operator can change it
     */
    public record Stay(String code, String text, @Nullable Instant until) {}

    /**
     * The accesses of one item from one region, window by window with the oldest first.
     *
     * @param model the name of the model that has made the forecast; absent if there is no forecast
     */
    public record Demand(
            String region,
            List<Window> observed,
            List<Window> forecast,
            @Nullable String model) {

        public Demand {
            observed = List.copyOf(observed);
            forecast = List.copyOf(forecast);
        }
    }

    /** The accesses that were counted, or are expected, in one window of time. */
    public record Window(Instant begin, Instant end, double accesses) {}
}
