package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.strict.Rounds.Figures;
import io.foreshard.runtime.TextTable;
import io.foreshard.stack.report.Percentiles;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reduces the rounds to their medians. A way of an earlier release is compared with today's round by round. For one thread. */
final class StrictReport {
    /** Ends the name of a way of the earlier release. */
    static final String RELEASED = "_released";

    private final Map<String, Figures> medians = new LinkedHashMap<>();
    private final Map<String, Ratios> ratios = new LinkedHashMap<>();

    /** This build over the earlier release. */
    record Ratios(
            @Nullable Double perSecond,
            @Nullable Double cpu,
            @Nullable Double median,
            @Nullable Double p99) {}

    void add(Load load, Map<String, List<Figures>> roundsByWay) {
        roundsByWay.forEach((way, rounds) -> {
            String name = load.title() + "_" + way;
            medians.put(name, medians(rounds));
            List<Figures> released = roundsByWay.get(way + RELEASED);
            if (released != null) {
                ratios.put(name, ratios(rounds, released));
            }
        });
    }

    private static Figures medians(List<Figures> rounds) {
        Function<Function<Figures, Double>, Double> median =
                figure -> Percentiles.median(rounds.stream().map(figure).toList());
        return new Figures(
                median.apply(Figures::perSecond),
                median.apply(Figures::proxyMicros),
                median.apply(Figures::redisMicros),
                median.apply(Figures::postgresMicros),
                median(rounds.stream().map(Figures::medianMicros)),
                median(rounds.stream().map(Figures::p99Micros)));
    }

    private static Ratios ratios(List<Figures> current, List<Figures> released) {
        return new Ratios(
                ratio(current, released, Figures::perSecond),
                ratio(current, released, Figures::allMicros),
                ratio(current, released, Figures::medianMicros),
                ratio(current, released, Figures::p99Micros));
    }

    private static @Nullable Double ratio(
            List<Figures> current, List<Figures> released, Function<Figures, @Nullable Double> figure) {
        return median(IntStream.range(0, current.size())
                .mapToObj(round -> quotient(figure.apply(current.get(round)), figure.apply(released.get(round)))));
    }

    private static @Nullable Double quotient(@Nullable Double dividend, @Nullable Double divisor) {
        return dividend == null || divisor == null || divisor == 0 ? null : dividend / divisor;
    }

    private static @Nullable Double median(Stream<@Nullable Double> figures) {
        List<Double> known = figures.filter(Objects::nonNull).toList();
        return known.isEmpty() ? null : Percentiles.median(known);
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>(medians);
        if (!ratios.isEmpty()) {
            json.put("over_released", ratios);
        }
        return json;
    }

    void write(Path file) throws IOException {
        Report.writeJson(json(), file);
    }

    void print(PrintWriter out) {
        TextTable table =
                new TextTable("request", "per second", "CPU us: proxy", "Redis", "PostgreSQL", "median us", "p99 us");
        medians.forEach((name, figures) -> table.add(
                name,
                cell(0, figures.perSecond()),
                cell(0, figures.proxyMicros()),
                cell(0, figures.redisMicros()),
                cell(0, figures.postgresMicros()),
                cell(0, figures.medianMicros()),
                cell(0, figures.p99Micros())));
        table.print(out);
        if (!ratios.isEmpty()) {
            TextTable over = new TextTable("over the earlier release", "per second", "CPU time", "median", "p99");
            ratios.forEach((name, of) -> over.add(
                    name, cell(2, of.perSecond()), cell(2, of.cpu()), cell(2, of.median()), cell(2, of.p99())));
            over.print(out);
        }
        out.flush();
    }

    private static String cell(int decimals, @Nullable Double figure) {
        return figure == null ? "" : String.format(Locale.ROOT, "%,." + decimals + "f", figure);
    }
}
