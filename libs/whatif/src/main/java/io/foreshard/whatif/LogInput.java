package io.foreshard.whatif;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.PolicyConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.logs.RegionNames;
import io.foreshard.runtime.VisibleText;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.files.ReadOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Reads the logs that a command was given, shows how it has read them, and finds the distances between their regions. For one use by one thread. */
public final class LogInput {

    /** The paragraph of {@code --help} on what a log may look like. */
    public static final String FORMATS =
            "A log is JSON, CSV, TSV, logfmt, or the text of nginx, Apache, ALB or CloudFront, in any order, packed with gzip or"
                    + " not. Fields with obvious names are found automatically. A FIELD is a name, a.b in nested JSON,"
                    + " or 'NAME ~ PATTERN' for the part that a regular expression's first group matches.";

    private final CommandLine command;
    private final List<PolicyConfiguration> configurations;
    private final @Nullable Path roundTrips;
    private final ReadOptions options;
    private final LogReading reading = new LogReading(this::log);
    private final List<LogFile> files = new ArrayList<>();
    private final Map<String, AccessLogConfiguration> mappings = new LinkedHashMap<>();

    /** @param roundTrips the file of {@code --rtt}, if one was given */
    public LogInput(
            CommandLine command,
            MappingOptions mapping,
            List<PolicyConfiguration> configurations,
            @Nullable Path roundTrips)
            throws IOException {
        this.command = command;
        this.configurations = configurations;
        this.roundTrips = roundTrips;
        this.options = mapping.over(configuredMapping(), namedRegions());
    }

    /**
     * @param named files, folders or patterns
     * @param outputs are refused if they would replace what is read here, or cannot be written
     */
    public AccessLog read(List<LogFile> named, OutputFiles outputs) throws IOException {
        for (LogFile one : named) {
            files.addAll(one.expand());
        }
        if (files.isEmpty()) {
            throw new CommandLine.ParameterException(command, "Name at least one log.");
        }
        outputs.requireApartFrom(inputs()).requireWritable();
        AccessLog log = reading.read(files, options, this::show);
        if (log.skipped().count() + log.skipped().files() > 0) {
            log(log.skipped() + "\nskipped " + WhatIfVerdict.count(log.skipped().count(), "row") + ", read "
                    + log.accesses().size());
        }
        showFirst(log.accesses().get(0));
        return log;
    }

    private List<Path> inputs() {
        List<Path> inputs = new ArrayList<>();
        files.forEach(file -> file.toProtect().ifPresent(inputs::add));
        Optional.ofNullable(roundTrips).ifPresent(inputs::add);
        Optional.ofNullable(options.mapping().addressDatabaseOrNull())
                .map(Path::of)
                .ifPresent(inputs::add);
        return inputs;
    }

    /** Names the files that were read. */
    public String name() {
        return files.get(0).path()
                + (files.size() == 1 ? "" : " and " + WhatIfVerdict.count(files.size() - 1, "other file"));
    }

    /** Returns the mappings that were used, as YAML. */
    public List<String> mappings() {
        return List.copyOf(mappings.keySet());
    }

    /** Finds the region of {@code --home}, which may be spelled differently than in the log, as any region may. */
    public Region home(String name, AccessLog log) {
        List<Region> known = Stream.concat(log.regions().stream(), options.regions().stream())
                .distinct()
                .toList();
        return RegionNames.open(known, options.mapping().aliases())
                .find(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--home " + VisibleText.of(name) + ": expected a region, such as one of " + known));
    }

    /** Returns the given round trips, or else estimated ones. */
    public Topology topology(AccessLog log, @Nullable Region home) throws IOException {
        SortedSet<Region> used = regions(log, home);
        if (roundTrips != null) {
            return RoundTrips.read(roundTrips, used);
        }
        Optional<PolicyConfiguration> first = withRoundTrips().findFirst();
        if (first.isEmpty()) {
            return RoundTrips.estimated(used);
        }
        List<Region> known = first.get().regions();
        for (Region region : used) {
            if (!known.contains(region) && !log.regions().contains(region)) {
                throw new IllegalArgumentException(
                        "--home " + region + ": expected one of the policy's 'regions' " + known);
            } else if (!known.contains(region)) {
                throw new IllegalArgumentException("the log has accesses from region " + VisibleText.of(region.name())
                        + ", which the policy's 'regions' " + known
                        + " do not name; add it there and to 'roundTrips', or assign it to one of them with --alias");
            }
        }
        return RoundTrips.topology(known, first.get().roundTrips());
    }

    /** Returns what was guessed, left out or assumed in reading the log and in finding its {@link #topology}. */
    public List<String> notes(AccessLog log, @Nullable Region home) {
        return notes(log, home, distances());
    }

    List<String> notes(AccessLog log, @Nullable Region home, Notes.Distances distances) {
        SortedSet<Region> known = log.regions();
        known.addAll(options.regions());
        known.addAll(options.mapping().aliases().keySet());
        List<String> notes = new ArrayList<>(Notes.ofHome(home, known));
        notes.addAll(Notes.ofGuesses(reading.warnings()));
        notes.addAll(Notes.ofGuesses(new OutcomeCheck(log, List.copyOf(mappings.values()), Instant.now()).doubts()));
        notes.addAll(Notes.ofCountries(reading.countryCodes()));
        notes.addAll(Notes.ofLog(log));
        notes.addAll(Notes.ofDistances(log.regions(), regions(log, home), distances));
        return notes;
    }

    Notes.Distances distances() {
        return roundTrips != null || withRoundTrips().findAny().isPresent()
                ? Notes.Distances.GIVEN
                : Notes.Distances.ESTIMATED;
    }

    /** Returns the regions of the accesses, and the home. */
    static SortedSet<Region> regions(AccessLog log, @Nullable Region home) {
        SortedSet<Region> regions = log.regions();
        if (home != null) {
            regions.add(home);
        }
        return regions;
    }

    /** Prints a line of progress, apart from the command's result. */
    public void log(String line) {
        command.getErr().println(line);
        command.getErr().flush();
    }

    private Stream<PolicyConfiguration> withRoundTrips() {
        return configurations.stream().filter(one -> !one.roundTrips().isEmpty());
    }

    private AccessLogConfiguration configuredMapping() {
        return configurations.stream()
                .map(PolicyConfiguration::accessLogs)
                .filter(one -> !one.equals(AccessLogConfiguration.NONE))
                .findFirst()
                .orElse(AccessLogConfiguration.NONE);
    }

    /** Returns the regions of the round trips that will be used, or else of the first policy that has any. */
    private List<Region> namedRegions() throws IOException {
        if (roundTrips != null) {
            return RoundTrips.read(roundTrips, List.of()).regions();
        }
        return Stream.concat(withRoundTrips(), configurations.stream())
                .map(PolicyConfiguration::regions)
                .filter(regions -> !regions.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** Prints a mapping before the replay begins, so that the user can stop a replay whose guess is wrong. */
    private void show(AccessLogConfiguration used) {
        String yaml = used.toYaml();
        if (mappings.putIfAbsent(yaml, used) == null) {
            PrintWriter out = command.getOut();
            out.println("# The log is read by this mapping, which you can paste into foreshard.yaml:");
            yaml.lines().map(VisibleText::of).forEach(out::println);
            out.flush();
        }
    }

    private void showFirst(Access access) {
        PrintWriter out = command.getOut();
        out.println("# The first access " + (access.isWrite() ? "writes " : "reads ") + VisibleText.of(access.item())
                + " from " + access.region() + " at " + Instant.ofEpochMilli(access.timestampMillis()) + ".");
        out.println();
        out.flush();
    }
}
