package io.foreshard.stack;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.servers.Disk;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.LogTail;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A stack that runs: the supervisor's view. Closing it stops everything; so does the end of this JVM, however it ends.
 * Thread-safe.
 */
public final class LocalStack implements AutoCloseable {

    /** Other faults may hold up what a service needs to become ready. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private final StackPlan plan;
    private final StackStateFile stateFile;
    private final Progress progress;
    private final Map<String, Component> components = new LinkedHashMap<>();
    private final Stages stages;
    private final Supervision supervision;
    private final StackControl control;
    private volatile Release installed;
    private final FlinkJobs flink;
    private final Thread hook = new Thread(this::close, "stop-stack");
    private final ForeshardConfiguration configuration;
    private StackState state;

    private LocalStack(StackPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.stateFile = new StackStateFile(plan.runFolder);
        this.configuration = StackConfiguration.write(plan);
        this.state = initialState();
        this.installed = plan.options.release;
        this.flink = new FlinkJobs(plan);
        this.stages = new Stages(progress, this::onStarted);
        this.supervision = new Supervision(progress, this::onStarted);
        this.control = new StackControl(plan.control, this::restart);
    }

    /**
     * Starts a stack and waits until all of it is healthy; if one component does not get healthy, nothing is left
     * running.
     *
     * @throws RuntimeException whose message names the component and quotes its log
     */
    public static LocalStack start(StackOptions options, Progress progress) throws InterruptedException {
        Prerequisites.check(options.store);
        Path runFolder = RunFolder.reachable(options.runFolder);
        Map<String, String> passwords = options.keepData ? earlierPasswords(runFolder) : Map.of();
        RunFolder.prepare(runFolder, options.keepData);
        StackPlan plan = new StackPlan(options, passwords);
        LocalStack stack;
        try {
            stack = new LocalStack(plan, progress);
        } catch (RuntimeException e) {
            plan.close();
            throw e;
        }
        stack.startAll();
        return stack;
    }

    /** Its {@code foreshard.yaml}. */
    public Path configurationFile() {
        return plan.configurationFile;
    }

    public ForeshardConfiguration configuration() {
        return configuration;
    }

    public Path runFolder() {
        return plan.runFolder;
    }

    /** What {@code status --json} shows. */
    public synchronized StackState state() {
        return state;
    }

    /** @throws StackException naming those there are, if there is none of this name */
    public synchronized Component component(String name) {
        Component component = components.get(name);
        if (component == null) {
            throw new StackException("no component '" + name + "' in this stack; there are " + components.keySet());
        }
        return component;
    }

    /** Starts users' programs; they end with the stack. @return the port of each */
    public List<Integer> start(List<Application> applications) throws InterruptedException {
        List<Component> made = applications.stream()
                .map(one -> one.on(plan.port(), plan.runFolder))
                .toList();
        stages.expect(state().components().size() + made.size());
        stages.start(made);
        return made.stream().map(one -> one.server().port()).toList();
    }

    /**
     * Starts each job in an embedded Flink of its own, so that it can be measured apart. They end with the stack.
     *
     * @param jobs their main classes, by the names that the components get
     */
    public void startJobsApart(Map<String, String> jobs) throws InterruptedException {
        Components factory = new Components(plan, () -> installed);
        stages.expect(state().components().size() + jobs.size());
        stages.start(jobs.entrySet().stream()
                .map(job -> factory.embeddedFlink(job.getKey(), plan.port(), List.of(job.getValue())))
                .toList());
    }

    /** The port of the sidecar in a region; any Redis client may connect there. */
    public int sidecarPort(Region region) {
        return configuration
                .sidecar(region)
                .orElseThrow(() -> new StackException("this stack has no sidecar in " + region))
                .port();
    }

    /** To cut links between regions and to slow them down. */
    public ProxyClient proxy() {
        return new ProxyClient(plan.proxyControlPort);
    }

    /** Restarts a component and records its new process. */
    public void restart(String name) throws InterruptedException {
        supervision.restart(component(name));
    }

    /** Names of the executors, then of the sidecars: the order of a rolling restart. */
    public List<String> services() {
        return Stream.concat(names("executor").stream(), names("sidecar").stream())
                .toList();
    }

    /** Names of the components of these {@linkplain ComponentRecord#kind() kinds}, sorted. */
    public List<String> names(String... kinds) {
        return state().components().stream()
                .filter(component -> List.of(kinds).contains(component.kind()))
                .map(ComponentRecord::name)
                .sorted()
                .toList();
    }

    /** Restarts an executor or a sidecar and returns when {@code /ready} answers. */
    public void restartUntilReady(String name) throws InterruptedException {
        restartUntilReady(name, READY_TIMEOUT);
    }

    public void restartUntilReady(String name, Duration timeout) throws InterruptedException {
        restart(name);
        ComponentRecord service = component(name).describe();
        int port = service.ports().getOrDefault("metrics", service.port());
        HealthChecks.http(port, "/ready").poll(timeout).ifPresent(failure -> {
            throw new StackException(name + " was not ready within " + timeout.toSeconds() + " s");
        });
    }

    /** Executors and sidecars that start, jobs that start and {@link #initialize} are of this release. */
    public void install(Release release) {
        installed = release;
    }

    /** Returns the release that was installed last. */
    public Release installed() {
        return installed;
    }

    /** As {@code foreshard init}. */
    public void initialize() {
        installed.initialize(configurationFile());
    }

    /** As {@code flink stop} for both jobs; their savepoints by main class. */
    public Map<String, String> stopJobs() {
        return flink.stop();
    }

    /** @param savepoints to start from, by main class */
    public void startJobs(Map<String, String> savepoints) throws InterruptedException {
        if (plan.options.flink == FlinkMode.CLUSTER) {
            flink.submit(installed.jobsJar(), savepoints, progress);
        }
    }

    /**
     * Whether services may log in to Kafka.
     *
     * @throws StackException if nobody has to
     */
    public void letServicesLogIn(boolean allowed) {
        if (!plan.options.kafkaLogin || !(component("kafka").server() instanceof KafkaServer kafka)) {
            throw new StackException("Kafka knows no users in this stack");
        }
        if (allowed) {
            kafka.putUser(Components.KAFKA_SERVICES, plan.kafkaPassword);
        } else {
            kafka.removeUser(Components.KAFKA_SERVICES);
        }
    }

    /**
     * Lets the standby of a store take over from a primary that dies.
     *
     * @throws StackException if it has none
     */
    public void failOver(String name) throws InterruptedException {
        ReplicatedStore store = replicated(name);
        supervision.replace(store, () -> store.failOver(proxy()));
    }

    /** From now on, the next {@link #failOver} of this store loses all that is written. */
    public void letStandbyLag(String name) {
        replicated(name).letStandbyLag();
    }

    private ReplicatedStore replicated(String name) {
        if (!(component(name) instanceof ReplicatedStore store)) {
            throw new StackException(name + " has no standby");
        }
        return store;
    }

    @Override
    public void close() {
        synchronized (this) {
            if (state.phase() == StackState.Phase.STOPPED || state.phase() == StackState.Phase.STOPPING) {
                return;
            }
            record(state.with(StackState.Phase.STOPPING, ""));
        }
        stop(StackState.Phase.STOPPED, "");
        forgetHook();
    }

    private void startAll() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(hook);
        record(state);
        Disk.copyResource(LocalStack.class, "stack-log4j2.xml", plan.runFolder.resolve("log4j2.xml"));
        Components made = new Components(plan, () -> installed);
        List<Component> servers = made.servers();
        List<Component> services = made.services();
        try {
            stages.expect(servers.size() + services.size());
            stages.start(servers);
            if (plan.options.startsWithoutDelays) {
                proxy().removeDelays();
            }
            plan.options.beforeInit.accept(this);
            initialize();
            plan.options.setUp.accept(this);
            stages.start(services);
            if (plan.options.submitsJobs) {
                startJobs(Map.of());
            }
            requireAllAlive();
            if (plan.options.startsWithoutDelays) {
                proxy().restoreDelays();
            }
            record(state().with(StackState.Phase.RUNNING, ""));
        } catch (RuntimeException | InterruptedException e) {
            progress.note("stopping the components that were started");
            stop(StackState.Phase.FAILED, String.valueOf(e.getMessage()));
            forgetHook();
            throw e;
        }
    }

    private void requireAllAlive() {
        for (ComponentRecord component : state().components()) {
            if (!component.process().isAlive()) {
                throw new StackException(component.name() + " has ended while others were starting"
                        + LogTail.quote(Path.of(component.log())));
            }
        }
    }

    private synchronized void onStarted(Component component) {
        components.put(component.name(), component);
        List<ComponentRecord> all =
                components.values().stream().map(Component::describe).toList();
        record(state.with(state.phase(), state.message(), all));
        supervision.watch(component);
    }

    private void stop(StackState.Phase phase, String message) {
        control.close();
        supervision.close();
        stages.close();
        plan.close();
        record(state().with(phase, message));
    }

    private synchronized void record(StackState changed) {
        state = changed;
        stateFile.write(changed);
    }

    private void forgetHook() {
        if (Thread.currentThread() != hook) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException shuttingDown) {
                // The hook finds everything stopped.
            }
        }
    }

    private StackState initialState() {
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current().pid())
                .orElseThrow(() -> new StackException("cannot read /proc; a stack needs Linux"));
        return new StackState(
                StackState.Phase.STARTING,
                self,
                plan.control,
                Instant.now().toString(),
                plan.runFolder.toString(),
                configurationFile().toString(),
                plan.options.regions.stream().map(Region::name).toList(),
                "",
                List.of(),
                plan.links);
    }

    private static Map<String, String> earlierPasswords(Path runFolder) {
        Optional<StackState> earlier = new StackStateFile(runFolder).read();
        return earlier.map(StackState::components).orElse(List.of()).stream()
                .filter(component -> component.name().startsWith("store "))
                .collect(Collectors.toMap(
                        component -> component.name().substring("store ".length()), ComponentRecord::password));
    }
}
