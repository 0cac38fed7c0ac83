package io.foreshard.benchmarks.results;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One run whose figures the manual publishes.
 *
 * @param name of its file in {@code docs/results}
 * @param command words with single blanks between them; OUT, WORK and TRACES stand for paths
 */
record PublishedRun(String name, String command) {

    /** The real traces, which are not part of the project. */
    static final List<String> TRACES = List.of("gowalla", "foursquare", "aircraft", "tickets", "chat", "web-1995");

    /** The shop's figures differ from run to run. With an odd number, the median is the figure of a real run. */
    private static final int SHOP_RUNS = 5;

    /** The price is that of the shop: three round trips per move, over 3.6 per page. */
    private static final String TRAINS = "placement --trace TRACES/trains.csv.gz --cost 0.8";

    static List<PublishedRun> all() {
        return Stream.of(ofShop(), ofSystem(), ofReplays(), ofForecasts())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the names of a run and of its repetitions, which have the same command. */
    static List<String> repetitionsOf(String name) {
        List<PublishedRun> all = all();
        return all.stream()
                .filter(run -> all.contains(new PublishedRun(name, run.command())))
                .map(PublishedRun::name)
                .toList();
    }

    private static List<PublishedRun> ofShop() {
        return IntStream.rangeClosed(1, SHOP_RUNS)
                .mapToObj(number -> number == 1 ? "demo-tables" : "demo-tables-" + number)
                .map(name -> new PublishedRun(name, "scripts/demo --tables --run-folder WORK --json OUT"))
                .toList();
    }

    private static List<PublishedRun> ofSystem() {
        return List.of(
                new PublishedRun("demo-items", "scripts/demo --run-folder WORK --json OUT"),
                bench("pause", "pause"),
                bench("pause-spread", "pause --etcd-per-region"),
                new PublishedRun("game-day", "scripts/chaos --game-day --out OUT"),
                bench("tables", "tables --rows 1000,20000 --moves 10"),
                bench("bulk", "bulk"),
                bench("migration", "migration --moves-per-second 0"),
                bench("sidecar", "sidecar --groups local,redis --short --rounds 9 --keys 20000 --requests 50000"),
                bench("strict", "strict"),
                bench("elements", "elements"),
                bench("cost", "cost"),
                bench("pipeline", "pipeline --session-length 30 --live-percent 0"),
                bench("growth", "growth --customers 10000 --idle-seconds 5"),
                bench(
                        "million",
                        "growth --customers 1000000 --active 50000 --accesses-per-second 2000 --idle-seconds 5"),
                bench("churn", "churn-soak --minutes 60"),
                bench("task-managers", "task-managers"),
                new PublishedRun("shift", "scripts/bench shift --items 90 --json OUT"));
    }

    private static List<PublishedRun> ofReplays() {
        List<PublishedRun> runs = new ArrayList<>();
        for (String habit : List.of("commuters", "shifts")) {
            runs.add(bench(habit, "placement --customers 20 --habit " + habit));
            runs.add(bench(habit + "-late", "placement --customers 20 --log-delay 1h --habit " + habit));
        }
        runs.add(bench("commuters-journey", "placement --customers 20 --habit commuters_with_journey"));
        runs.add(bench("tenant", "placement --tenant 100 --move-duration 2s"));
        for (String trace : TRACES) {
            String option = " --trace TRACES/" + trace + ".csv.gz";
            runs.add(bench("placement-" + trace, "placement" + option));
            runs.add(bench("copies-5-" + trace, "prefetch --writes 5" + option));
            runs.add(bench("copies-25-" + trace, "prefetch --writes 25" + option));
        }
        runs.add(bench("trains", TRAINS));
        runs.add(bench("trains-late", TRAINS + " --log-delay 1h"));
        return runs;
    }

    private static List<PublishedRun> ofForecasts() {
        return Stream.of("auto", "arima")
                .flatMap(model -> Stream.of(
                        forecast(model, "m4_hourly", "--season 24,168 --horizon 48"),
                        forecast(model, "m4_weekly", "--season 1 --horizon 13"),
                        forecast(model, "nn5_daily", "--season 7 --horizon 56"),
                        forecast(model, "bus_hourly", "--season 24,168 --horizon 48"),
                        forecast(model, "azfn_5min", "--season 12 --horizon 48")))
                .toList();
    }

    private static PublishedRun forecast(String model, String set, String options) {
        String files = "TRACES/forecast/" + set + "/" + set;
        return new PublishedRun(
                "forecast-" + model + "-" + set,
                "scripts/bench forecast --model %s --train %s_train.csv --test %s_test.csv %s --timing OUT"
                        .formatted(model, files, files, options));
    }

    private static PublishedRun bench(String name, String arguments) {
        return new PublishedRun(name, "scripts/bench " + arguments + " --out OUT");
    }

    /** Returns the files that the run reads from the folder of traces. */
    List<Path> inputs(Path traces) {
        return Stream.of(command.split(" "))
                .filter(word -> word.startsWith("TRACES/"))
                .map(word -> traces.resolve(word.substring("TRACES/".length())))
                .toList();
    }

    List<String> words(Path out, Path work, Path traces) {
        return Stream.of(command.split(" "))
                .map(word -> switch (word) {
                    case "OUT" -> out.toString();
                    case "WORK" -> work.toString();
                    default -> word.replace("TRACES", traces.toString());
                })
                .toList();
    }
}
