package io.foreshard.stack;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** What a stack consists of. Set through {@link #with}, before the stack starts; not thread-safe. */
public final class StackOptions {

    /** Gets everything the stack writes. */
    public final Path runFolder;

    /** At least one; the first one is the control plane's. */
    public List<Region> regions = RegionDistances.DEFAULT_REGIONS;

    /** One direction of each pair suffices. */
    public Map<Region, Map<Region, Duration>> roundTrips = RegionDistances.between(regions, Map.of());

    /**
     * Whether the round trips take effect only once the stack is ready. Setting up a store takes dozens of them, one after the other. Tests leave this off,
     * to show that a deployment starts across distant regions.
     */
    public boolean startsWithoutDelays;

    /** Runs when the servers have started, before {@code foreshard init}. */
    public Consumer<LocalStack> beforeInit = stack -> {};

    /** Runs after {@code foreshard init}, before the services start and compete for the CPUs. */
    public Consumer<LocalStack> setUp = stack -> {};

    /** Whether clients log in to Kafka, services as a user of their own. */
    public boolean kafkaLogin;

    /** Whether they log in again every few seconds, so that revoking a user also ends its open connections. */
    public boolean kafkaReauthentication;

    /** Whether each PostgreSQL has a synchronous standby. */
    public boolean standbys;

    public StoreKind store = StoreKind.POSTGRES;
    public FlinkMode flink = FlinkMode.EMBEDDED;
    public TimeScale timeScale = TimeScale.REAL;

    /** Whether the run folder may get a {@code timeScale.skipFile} while the stack runs. */
    public boolean skipsTime;

    public int executors = 2;
    public int etcdMembers = 1;

    /** Whether each region has an etcd member of its own, instead of {@link #etcdMembers} in the first region. */
    public boolean etcdPerRegion;

    /** Whether the stack submits both jobs to its standalone Flink, or leaves that to the user. */
    public boolean submitsJobs = true;

    /** Further settings of the embedded Flink. */
    public Map<String, String> flinkSettings = Map.of();

    /** The options of the embedded Flink's JVM, with its heap. They override the stack's own. */
    public List<String> flinkJvmOptions = List.of("-Xmx1g");

    /** Further options of the sidecars' JVMs. They override the stack's own. */
    public List<String> sidecarJvmOptions = List.of();

    /** Further options of the executors' JVMs. They override the stack's own. */
    public List<String> executorJvmOptions = List.of();

    /** Whether Kafka runs with the optimizing compiler. */
    public boolean kafkaOptimized;

    /** Further flags of each member. */
    public Map<String, String> etcdFlags = Map.of();

    /** Whether there is one in each region. */
    public boolean sidecars = true;

    /** The main class of sidecars. */
    public String sidecarProgram = Components.SIDECAR;

    /** Options of {@code foreshard.yaml} by their paths. */
    public final Map<String, String> settings = new HashMap<>();

    /** How the analyzer reads a log of the user's own. The settings override its options. */
    public AccessLogConfiguration accessLogs = AccessLogConfiguration.NONE;

    /** Its services and jobs run, until another one is installed. */
    public Release release = Release.CURRENT;

    /** Whether data of an earlier run in the folder is used again. */
    public boolean keepData;

    private StackOptions(Path runFolder) {
        this.runFolder = runFolder;
    }

    /** Three regions on PostgreSQL, Flink embedded, two executors, sidecars, in real time. */
    public static StackOptions defaults(Path runFolder) {
        return new StackOptions(runFolder);
    }

    /** Where Kafka runs, and etcd unless each region has a member. */
    public Region controlPlane() {
        return regions.get(0);
    }

    /** Lets packets pass between the regions without delay, while the configuration still names the round trips. */
    public void removeDelays() {
        Map<String, Duration> none = new HashMap<>();
        roundTrips.forEach((from, row) -> row.forEach((to, roundTrip) -> {
            settings.put("roundTrips." + from + "." + to, roundTrip.toMillis() + "ms");
            none.put(from + ":" + to, Duration.ZERO);
        }));
        roundTrips = RegionDistances.between(regions, none);
    }

    /** Changes these options and checks them, e.g. {@code options.with(stack -> stack.executors = 0)}. */
    public StackOptions with(Consumer<StackOptions> changes) {
        changes.accept(this);
        if (regions.isEmpty() || regions.size() > 8) {
            throw new StackException("a stack of " + regions.size() + " regions: expected 1 to 8");
        }
        if (regions.stream().distinct().count() != regions.size()) {
            throw new StackException("regions " + regions + ": expected each of them once");
        }
        if (executors < 0 || executors > 9) {
            throw new StackException("--executors " + executors + ": expected 0 to 9");
        }
        if (!submitsJobs && flink != FlinkMode.CLUSTER) {
            throw new StackException("--no-jobs needs a Flink that you can submit jobs to: add --flink cluster");
        }
        if (etcdMembers != 1 && etcdMembers != 3) {
            throw new StackException(etcdMembers + " etcd members: expected 1 or 3");
        }
        return this;
    }
}
