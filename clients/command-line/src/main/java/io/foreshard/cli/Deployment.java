package io.foreshard.cli;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.configuration.NeededServers;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.operations.Operations;
import io.foreshard.operations.Servers;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.CustomerSpellings;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.workflows.recovery.OnDemandGuard.Tolerance;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that every command takes, and the way from them to the servers. For one execution by one thread. */
public final class Deployment {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:FORESHARD_CONFIG:-foreshard.yaml}",
            description = "Configuration, or - for standard input; default: $FORESHARD_CONFIG or foreshard.yaml")
    private String config = "foreshard.yaml";

    @Option(
            names = "--from",
            paramLabel = "REGION",
            description = "Region to connect from; default: the first of the control plane")
    private String from = "";

    private NeededServers needed = NeededServers.ALL;
    private @Nullable ForeshardConfiguration loaded;

    /** Keeps the guards of the stores that this class opens, and the check of the brokers. */
    private @Nullable Servers guards;

    /** Begins the execution of a command. */
    void begin(NeededServers servers) {
        needed = servers;
    }

    /** Read at the first call. */
    public ForeshardConfiguration configuration() {
        if (loaded == null) {
            loaded = document().toConfiguration(System.getenv(), NeededSecrets.COMMAND, needed);
        }
        return loaded;
    }

    private ConfigurationDocument document() {
        Path file = Path.of(config.isEmpty() ? "foreshard.yaml" : config);
        return PipedText.isMeantBy(file)
                ? ConfigurationDocument.parse(PipedText.read("--config"), file)
                : ConfigurationDocument.readDeployment(file);
    }

    public Region region() {
        return from.isEmpty() ? configuration().controlPlaneRegions().get(0) : knownRegion(from);
    }

    /** Fails unless etcd answers and has all steps of {@code foreshard init}. The caller closes the client. */
    public EtcdClient etcd() {
        EtcdClient client =
                EtcdClient.connect(ConfiguredEtcd.options(configuration().etcd(), region()));
        try {
            new StepRecord(client).requireAll();
            return client;
        } catch (ControlPlaneException e) {
            client.close();
            throw e;
        }
    }

    public Map<String, Object> kafka() {
        guards().brokers().requireListening();
        return new HashMap<>(configuration().kafka().clientProperties(region()));
    }

    public String topicName(Topic topic) {
        return configuration().kafka().name(topic);
    }

    /** Opens a store that is verified when it is used; the caller closes it. */
    public AsyncPartitionStore store(PartitionConfiguration partition) {
        return Servers.open(options(partition));
    }

    /** As {@link Servers#options}. */
    public PartitionOptions options(PartitionConfiguration partition) {
        return guards().options(partition.id());
    }

    /** As {@link Servers#optionsUnverifiedIf}. The warnings are printed when the command ends. */
    public PartitionOptions optionsUnverifiedIf(PartitionConfiguration partition, Tolerance tolerance) {
        return guards().optionsUnverifiedIf(partition.id(), tolerance);
    }

    /** As {@link Servers#optionsUnverified}. */
    public PartitionOptions optionsUnverified(PartitionConfiguration partition) {
        return guards().optionsUnverified(partition.id());
    }

    private Servers guards() {
        if (guards == null) {
            guards = servers();
        }
        return guards;
    }

    /** Ends the execution, and warns of the stores that it has used although they had not passed their examination. */
    void finish(PrintWriter err) {
        if (guards != null) {
            guards.warnings().forEach(warning -> err.println("WARNING " + VisibleText.of(warning)));
            guards.close();
            guards = null;
        }
    }

    /** The item that {@code CUSTOMER:ITEM} names. The customer of a table group gets the spelling of the shard map, so {@code 042} is 42. */
    public ItemId item(String key) {
        ItemId given = ItemId.parse(key);
        if (!configuration().tables().containsKey(given.itemId())) {
            return given;
        }
        List<PartitionOptions> partitions = configuration().partitions().values().stream()
                .map(partition -> optionsUnverifiedIf(partition, Tolerance.IF_NOT_EXAMINABLE))
                .toList();
        try (CustomerSpellings spellings = new CustomerSpellings(Set.of(given.itemId()), partitions)) {
            return spellings.awaited(given);
        }
    }

    /** Reads CUSTOMER:ITEM as {@link #item} does. A name without a colon stands for a whole customer. */
    public ItemId itemOrCustomer(String name) {
        return name.contains(":") ? item(name) : new ItemId(name, ItemId.WHOLE_CUSTOMER);
    }

    public TopicReading reading(Topic topic) {
        guards().brokers().requireListening();
        return new TopicReading(configuration().kafka(), region(), topic);
    }

    public Servers servers() {
        return new Servers(configuration(), region());
    }

    public Operations operations() {
        return Operations.open(configuration(), region());
    }

    public Region knownRegion(String name) {
        Region region = new Region(name);
        if (!configuration().regions().contains(region)) {
            throw new CommandFailure("region " + name + " is not in the configuration, which has "
                    + configuration().regions());
        }
        return region;
    }

    public static PartitionId known(ForeshardConfiguration configuration, String name) {
        PartitionId id = new PartitionId(name);
        if (configuration.partition(id).isEmpty()) {
            throw new CommandFailure("partition " + name + " is not in the configuration, which has "
                    + configuration.partitions().keySet());
        }
        return id;
    }
}
