package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.prices.AccessCosts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.IntUnaryOperator;

/**
 * A move and its omission, both played on virtually until the item would be in the same place again: what they differ by is
 * what the move has cost. Costs in mean round trips. Not thread-safe.
 */
final class MoveCounterfactual {

    /** What was known when the move was considered. */
    final float[] inputs;

    private int moved;
    private int stayed;
    private double difference;

    MoveCounterfactual(float[] inputs, int moved, int stayed, double difference) {
        this.inputs = inputs;
        this.moved = moved;
        this.stayed = stayed;
        this.difference = difference;
    }

    /** Whether both are in the same place. */
    boolean isOver() {
        return moved == stayed;
    }

    /** What moving has cost more than staying. */
    double difference() {
        return difference;
    }

    /** The index gets another region: a place there becomes the replacement. */
    void forget(int region, int replacement) {
        moved = moved == region ? replacement : moved;
        stayed = stayed == region ? replacement : stayed;
    }

    /** Both follow the same policy: where it would have the item, depending on where it is. */
    void follow(IntUnaryOperator policy, double moveCost) {
        int movedNext = policy.applyAsInt(moved);
        int stayedNext = policy.applyAsInt(stayed);
        difference += movedNext == moved ? 0 : moveCost;
        difference -= stayedNext == stayed ? 0 : moveCost;
        moved = movedNext;
        stayed = stayedNext;
    }

    /**
     * Books the accesses by which a run has grown. A side that has lost more than the price of a move against
     * the other moves there, whatever the policy decides: so every comparison ends, and none with a large difference.
     */
    void serve(RunIncrement increment, AccessCosts prices) {
        int region = increment.region();
        double rest = (double) increment.count();
        double price = prices.move();
        while (rest > 0 && !isOver()) {
            double each = prices.access(moved, region) - prices.access(stayed, region);
            double untilMoved = moved == region ? Double.POSITIVE_INFINITY : accessesUntil(2 * price, difference, each);
            double untilStayed = stayed == region ? Double.POSITIVE_INFINITY : accessesUntil(price, -difference, -each);
            double count = Math.min(rest, Math.min(untilMoved, untilStayed));
            difference += count * each;
            rest -= count;
            if (count == untilMoved) {
                moved = region;
                difference += price;
            } else if (count == untilStayed) {
                stayed = region;
                difference -= price;
            }
        }
    }

    /** After how many accesses the loss is above the bound, at least one. */
    private static double accessesUntil(double bound, double loss, double each) {
        if (loss + each > bound) {
            return 1;
        }
        return each > 0 ? Math.floor((bound - loss) / each) + 1 : Double.POSITIVE_INFINITY;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(moved);
        out.writeByte(stayed);
        out.writeDouble(difference);
        StateBytes.write(out, inputs);
    }

    static MoveCounterfactual readFrom(DataInput in) throws IOException {
        int moved = in.readUnsignedByte();
        int stayed = in.readUnsignedByte();
        double difference = in.readDouble();
        float[] inputs = StateBytes.read(in, new float[MoveInputs.COUNT]);
        return new MoveCounterfactual(inputs, moved, stayed, difference);
    }
}
