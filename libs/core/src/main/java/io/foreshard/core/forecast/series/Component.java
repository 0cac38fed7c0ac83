package io.foreshard.core.forecast.series;

import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;

/** One fitted model of a series that follows it. The latest values are kept once for all components. Not thread-safe. */
abstract class Component {

    private final int code;
    private final String label;

    /**
     * @param code the number of its kind in stored state; never changes
     * @param label the name in reports
     */
    Component(int code, String label) {
        this.code = code;
        this.label = label;
    }

    final int code() {
        return code;
    }

    final String label() {
        return label;
    }

    /** The name for people, with the orders of a model that has any. */
    String describe() {
        return label;
    }

    /** How many of the latest values it reads. */
    int reach() {
        return 1;
    }

    /** How many of the latest values any of them reads. */
    static int reach(Component[] components) {
        int reach = 1;
        for (Component component : components) {
            reach = Math.max(reach, component.reach());
        }
        return reach;
    }

    /** About how many numbers it keeps. */
    abstract int size();

    /** What it expects of the next value. */
    abstract double next(Tail tail);

    /** What it expects of the next values, one after the other; its state does not change. */
    abstract void path(Tail tail, double[] means);

    /** Takes the next value, before the tail does. */
    abstract void update(double value);

    /** The same for those that need the values before it. */
    void update(Tail tail, double value) {
        update(value);
    }

    /** Passes over a value that is not known, by taking its own forecast for it. */
    void passMissing(Tail tail) {
        update(tail, next(tail));
    }

    /** Advances the model over this many observations of zero. Only a bounded number of them is computed, so a long silence is cheap. */
    abstract void skip(long zeros);

    /** The clocks were put forward by so many slots, or back. */
    void turn(int slots) {}

    abstract void writeTo(PackedOutput out);

    static Component readFrom(PackedInput in) {
        int code = (int) in.bits(3);
        return switch (code) {
            case LagRegression.CODE -> LagRegression.read(in);
            case Smoothing.CODE -> Smoothing.read(in);
            case SlotMeans.CODE -> SlotMeans.read(in);
            case HarmonicRegression.CODE -> HarmonicRegression.read(in);
            case ArimaComponent.CODE -> ArimaComponent.read(in);
            case AdaptiveRegression.CODE -> AdaptiveRegression.read(in);
            case IntermittentDemand.CODE -> IntermittentDemand.read(in);
            default ->
                throw new IllegalArgumentException("stored series names component " + code + ": expected 0 to 6");
        };
    }
}
