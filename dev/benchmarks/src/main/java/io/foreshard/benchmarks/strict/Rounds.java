package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.soak.Cores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets the ways take turns with one load. A way's CPU time is that of the whole round, because publishing and trimming follow a write after its turn has
 * ended. For one thread.
 */
record Rounds(List<Way> ways, Load load, int requests, ProgressLog progress) {
    /** A JIT compiler counts as quiet when it takes less than this part of its process's time. */
    private static final double QUIET_COMPILER = 0.1;

    private static final int MAX_COMPILING_SECONDS = 60;

    /** What one way has achieved in one round. The CPU times are per request, and without the JIT compiler. */
    record Figures(
            double perSecond,
            double proxyMicros,
            double redisMicros,
            double postgresMicros,
            @Nullable Double medianMicros,
            @Nullable Double p99Micros) {

        double allMicros() {
            return proxyMicros + redisMicros + postgresMicros;
        }
    }

    private record Turn(Clients.Speed speed, Way.Cpu cpu) {}

    /** Loads each sidecar until its compiler is quiet, and then takes rounds for so many seconds. A compiler may use both cores at first. */
    void warmUp(int seconds) throws IOException, InterruptedException {
        for (Way way : ways) {
            way.proxies().forEach(Cores::release);
            awaitQuietCompiler(way);
            way.proxies().forEach(id -> Cores.pin(id, Cores.SERVER));
        }
        for (Stopwatch since = new Stopwatch(); since.seconds() < seconds; ) {
            var _ = take();
        }
    }

    private void awaitQuietCompiler(Way way) throws IOException, InterruptedException {
        for (Stopwatch since = new Stopwatch(); since.seconds() < MAX_COMPILING_SECONDS; ) {
            Way.Cpu before = way.cpu();
            var _ = way.clients().send(load, requests);
            Way.Cpu cpu = way.cpu().since(before);
            if (cpu.compiler() <= QUIET_COMPILER * (cpu.proxy() + cpu.compiler())) {
                return;
            }
        }
        progress.log("  the compiler of %s is still at work after %d s", way.name(), MAX_COMPILING_SECONDS);
    }

    /** Returns the figures of so many rounds, by the name of the way. */
    Map<String, List<Figures>> measure(int rounds) throws IOException, InterruptedException {
        Map<String, List<Figures>> figures = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            List<Turn> turns = take();
            for (int i = 0; i < ways.size(); i++) {
                figures.computeIfAbsent(ways.get(i).name(), name -> new ArrayList<>())
                        .add(figures(turns.get(i)));
            }
        }
        return figures;
    }

    private List<Turn> take() throws IOException, InterruptedException {
        List<Way.Cpu> before = new ArrayList<>();
        for (Way way : ways) {
            before.add(way.cpu());
        }
        List<Clients.Speed> speeds = new ArrayList<>();
        for (Way way : ways) {
            speeds.add(way.clients().send(load, requests));
        }
        List<Turn> turns = new ArrayList<>();
        for (int i = 0; i < ways.size(); i++) {
            turns.add(new Turn(speeds.get(i), ways.get(i).cpu().since(before.get(i))));
        }
        return turns;
    }

    private Figures figures(Turn turn) {
        double millions = requests / 1e6;
        return new Figures(
                turn.speed().perSecond(),
                turn.cpu().proxy() / millions,
                turn.cpu().redis() / millions,
                turn.cpu().postgres() / millions,
                turn.speed().medianMicros(),
                turn.speed().p99Micros());
    }
}
