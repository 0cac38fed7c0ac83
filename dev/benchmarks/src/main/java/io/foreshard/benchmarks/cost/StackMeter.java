package io.foreshard.benchmarks.cost;

import static java.util.Objects.requireNonNull;

import io.foreshard.benchmarks.measure.ProcessCpu;
import io.foreshard.benchmarks.measure.ProcessMemory;
import io.foreshard.servers.JavaProgram;
import io.foreshard.stack.ComponentRecord;
import io.foreshard.stack.LocalStack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads what the processes of a stack use. Each job counts apart, and the others by their kind. The proxy stands for the network, and is left out. */
record StackMeter(LocalStack stack) {
    static final String ALL = "all";

    private static final Set<String> JVMS = Set.of("flink", "sidecar", "executor", "kafka");

    /** The CPU seconds of each part, and those among them that its JIT compiler has taken. */
    record Cpu(Map<String, Double> seconds, Map<String, Double> compilerSeconds) {
        Cpu since(Cpu before) {
            return new Cpu(minus(seconds, before.seconds), minus(compilerSeconds, before.compilerSeconds));
        }

        double withCompiler(String part) {
            return requireNonNull(seconds.get(part), part);
        }

        double withoutCompiler(String part) {
            return withCompiler(part) - requireNonNull(compilerSeconds.get(part), part);
        }

        private static Map<String, Double> minus(Map<String, Double> after, Map<String, Double> before) {
            Map<String, Double> difference = new TreeMap<>(after);
            before.forEach((part, value) -> difference.merge(part, -value, Double::sum));
            return difference;
        }
    }

    private interface Gauge {
        double read(long processId) throws IOException;
    }

    Cpu cpu() throws IOException {
        return new Cpu(byPart(ProcessCpu::secondsWithChildren), byPart(ProcessCpu::compilerSeconds));
    }

    Map<String, Double> memoryMegabytes() throws IOException {
        return byPart(processId -> ProcessMemory.bytesWithChildren(processId) / 1e6);
    }

    private Map<String, Double> byPart(Gauge gauge) throws IOException {
        Map<String, Double> sums = new TreeMap<>();
        for (ComponentRecord component : stack.state().components()) {
            if (!component.kind().equals("proxy")) {
                double value = gauge.read(component.process().pid());
                sums.merge(component.kind().equals("flink") ? component.name() : component.kind(), value, Double::sum);
                sums.merge(ALL, value, Double::sum);
            }
        }
        return sums;
    }

    void startRecordings() {
        jvms().forEach(jvm -> JavaProgram.jcmd(jvm.process().pid(), "JFR.start name=cost settings=profile"));
    }

    void writeRecordings(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (ComponentRecord jvm : jvms()) {
            Path file = folder.toAbsolutePath().resolve(jvm.name().replace(' ', '-') + ".jfr");
            Files.deleteIfExists(file);
            String answer = JavaProgram.jcmd(jvm.process().pid(), "JFR.stop name=cost filename=\"" + file + "\"");
            if (!Files.exists(file)) {
                throw new IOException(jvm.name() + " has not written " + file + ": " + answer);
            }
        }
    }

    private List<ComponentRecord> jvms() {
        return stack.state().components().stream()
                .filter(component -> JVMS.contains(component.kind()))
                .toList();
    }
}
