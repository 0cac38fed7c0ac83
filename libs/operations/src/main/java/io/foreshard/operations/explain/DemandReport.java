package io.foreshard.operations.explain;

import io.foreshard.core.TimeScale;
import io.foreshard.core.forecast.ModelNames;
import io.foreshard.operations.Words;
import io.foreshard.operations.explain.Explanation.Demand;
import io.foreshard.operations.explain.Explanation.Window;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ObservedDemand;
import io.foreshard.schemas.RegionForecast;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Turns the analyzer's report of one item into windows of clock time, and into sentences. */
record DemandReport(ItemDemand reported, TimeScale scale) {

    /** Returns the demand of each region, the busiest first. */
    List<Demand> byRegion() {
        return reported.getObserved().stream()
                .map(region -> new Demand(
                        region.getRegion(),
                        observed(region),
                        forecast(region),
                        forecastOf(region).map(RegionForecast::getModel).orElse(null)))
                .sorted(Comparator.comparingDouble(demand -> -sum(demand.observed())))
                .toList();
    }

    private List<Window> observed(ObservedDemand region) {
        return IntStream.range(0, region.getCounts().size())
                .mapToObj(index -> window(index, region.getCounts().get(index)))
                .toList();
    }

    /** The forecast begins with the present window, which is the last observed one. It weighs writes more than reads, which is undone here. */
    private List<Window> forecast(ObservedDemand region) {
        int present = region.getCounts().size() - 1;
        List<Window> windows = new ArrayList<>();
        forecastOf(region).ifPresent(forecast -> {
            double weight = forecast.getAccessWeight() > 0 ? forecast.getAccessWeight() : 1;
            for (Number mean : forecast.getWindowMeans()) {
                windows.add(window(present + windows.size(), mean.doubleValue() / weight));
            }
        });
        return windows;
    }

    private Optional<RegionForecast> forecastOf(ObservedDemand region) {
        return score().map(MobilityScore::getForecasts).orElse(List.of()).stream()
                .filter(forecast -> forecast.getRegion().equals(region.getRegion()))
                .findFirst();
    }

    private Window window(int index, double accesses) {
        return new Window(beginOf(index), beginOf(index + 1), accesses);
    }

    private Instant beginOf(int index) {
        return scale.toClockTime(Instant.ofEpochMilli(reported.getObservedFrom() + index * reported.getWindowMillis()));
    }

    Optional<MobilityScore> score() {
        return Optional.ofNullable(reported.getScore());
    }

    /** The analyzer scores an item when the present window has ended and the late accesses are in, and earlier if the accesses surprise it. */
    Optional<Instant> nextScore(Duration lateness) {
        return reported.getObserved().stream()
                .findFirst()
                .map(region -> beginOf(region.getCounts().size()).plus(scale.toClockDuration(lateness)));
    }

    List<String> sentences(Instant now) {
        List<Demand> regions = byRegion();
        if (regions.isEmpty()) {
            return List.of("The analyzer has not counted its accesses yet.");
        }
        List<String> sentences = new ArrayList<>();
        sentences.add("Accesses in the last " + span(regions.get(0).observed()) + ": "
                + list(regions, demand -> Words.number(Math.round(sum(demand.observed())))) + "."
                + Optional.ofNullable(reported.getLastAccess())
                        .map(last -> " The latest came at "
                                + Words.time(scale.toClockTime(Instant.ofEpochMilli(last)), now) + ".")
                        .orElse(""));
        regions.stream()
                .map(Demand::forecast)
                .filter(windows -> !windows.isEmpty())
                .findFirst()
                .ifPresent(windows -> sentences.add("Accesses expected in the next " + span(windows) + ": "
                        + list(regions, demand -> Words.decimal(sum(demand.forecast()))) + "."));
        List<String> models = regions.stream()
                .filter(demand -> demand.model() != null)
                .map(demand -> ModelNames.shortName(Objects.requireNonNull(demand.model())) + " for " + demand.region())
                .toList();
        if (!models.isEmpty()) {
            sentences.add(
                    (models.size() == 1 ? "Forecast model: " : "Forecast models: ") + String.join(", ", models) + ".");
        }
        return List.copyOf(sentences);
    }

    private String span(List<Window> windows) {
        return Words.duration(Duration.ofMillis(windows.size() * reported.getWindowMillis()));
    }

    private static String list(List<Demand> regions, Function<Demand, String> amount) {
        return regions.stream()
                .map(demand -> amount.apply(demand) + " from " + demand.region())
                .collect(Collectors.joining(", "));
    }

    private static double sum(List<Window> windows) {
        return windows.stream().mapToDouble(Window::accesses).sum();
    }
}
