package io.foreshard.core.forecast.series;

import io.foreshard.core.forecast.arima.ArimaFilter;
import io.foreshard.core.forecast.arima.ArimaModel;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;

/** A fitted ARIMA model that follows the series. Not thread-safe. */
final class ArimaComponent extends Component {

    static final int CODE = 4;

    /** After so many zeros nothing of the old is left. */
    private static final int SETTLED = 2000;

    private final ArimaModel model;
    private final ArimaFilter filter;

    ArimaComponent(ArimaModel model, ArimaFilter filter) {
        super(CODE, "arima");
        this.model = model;
        this.filter = filter;
    }

    @Override
    String describe() {
        return "ARIMA" + model.order();
    }

    @Override
    double next(Tail tail) {
        return filter.next();
    }

    @Override
    void path(Tail tail, double[] means) {
        System.arraycopy(filter.forecast(means.length).means(), 0, means, 0, means.length);
    }

    @Override
    void update(double value) {
        filter.update(value);
    }

    /** Slots that were left out are missing; one that comes twice cannot be taken back, and shifts the season until it has passed. */
    @Override
    void turn(int slots) {
        for (int i = 0; i < slots; i++) {
            filter.update(Double.NaN);
        }
    }

    @Override
    void skip(long zeros) {
        for (long i = 0; i < Math.min(zeros, SETTLED); i++) {
            filter.update(0);
        }
    }

    @Override
    int size() {
        return model.order().parameters() + model.order().conditioned();
    }

    @Override
    void passMissing(Tail tail) {
        filter.update(Double.NaN);
    }

    @Override
    void writeTo(PackedOutput out) {
        model.writeTo(out);
        filter.writeTo(out);
    }

    static ArimaComponent read(PackedInput in) {
        ArimaModel model = ArimaModel.readFrom(in);
        return new ArimaComponent(model, ArimaFilter.readFrom(in, model));
    }
}
