package io.foreshard.workflows.homes;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.relocation.HomeChoice;
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.SignUpRefusedException;
import io.foreshard.workflows.residency.RelocationTargets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the home of a new customer of a table group. The customer gets there by an ordinary migration of no rows, so a first row that is written
 * meanwhile is moved along or refused, like any other write. Thread-safe; calls block.
 */
public final class SignUps {

    private static final Duration REMEMBER_SPACE = Duration.ofSeconds(5);

    private final ForeshardConfiguration configuration;
    private final AllowedHomes allowed;
    private final ShardMap map;
    private final ControlKeys controls;
    private final Map<PartitionId, ? extends AsyncPartitionStore> stores;
    private final LoadingCache<PartitionId, RelocationTargets.Space> spaces;

    /**
     * What is left to do for a customer.
     *
     * @param home where the customer is now
     * @param target where the caller has to have it migrated; empty if it stays
     */
    public record Step(Home home, Optional<PartitionId> target) {}

    /** @param stores all partitions; they stay the caller's to close */
    public SignUps(
            ForeshardConfiguration configuration,
            EtcdClient etcd,
            Map<PartitionId, ? extends AsyncPartitionStore> stores) {
        this.configuration = configuration;
        this.allowed = new AllowedHomes(configuration.toTopology());
        this.map = new ShardMap(etcd);
        this.controls = new ControlKeys(etcd);
        this.stores = stores;
        this.spaces = Caffeine.newBuilder()
                .expireAfterWrite(REMEMBER_SPACE)
                .build(id -> RelocationTargets.Space.of(store(id)));
    }

    /**
     * A customer who has rows stays, and so does one who has signed up before at a home that the policy allows. May be repeated.
     *
     * @param item with the customer as the group's key spells it
     * @param here the region that the customer should be near
     * @throws StoreException if the present home does not answer, or no partition accepts the customer at present
     * @throws SignUpRefusedException if another attempt would not help
     */
    public Step next(ItemId item, Optional<OperatorPolicy> policy, Region here) {
        Located located = map.locate(item);
        Home home = located.home();
        boolean isAllowed =
                policy.map(one -> allowed.allows(one, home.partition())).orElse(true);
        boolean hasEntry = located.level() == Located.Level.ITEM;
        if (!hasEntry && map.rule().filter(rule -> rule.isOfTables(item)).isEmpty()) {
            throw new SignUpRefusedException(
                    item.itemId() + " is no table group that was adopted; see foreshard adopt");
        }
        if (hasEntry && isAllowed) {
            return new Step(home, Optional.empty());
        }
        Targets places = new Targets(
                new RelocationTargets(configuration, controls.read(), spaces::get).chooser(), any -> policy);
        PartitionId nearest = HomeChoice.ofSignUp(item, home.partition(), Optional.empty(), here, places);
        Optional<PartitionId> target = store(home.partition())
                .tables()
                .orElseThrow(() -> new SignUpRefusedException("partition " + home.partition() + " cannot hold tables"))
                .signUp(item, nearest)
                .map(first -> HomeChoice.ofSignUp(item, home.partition(), Optional.of(first), here, places));
        if (!isAllowed && target.equals(Optional.of(home.partition()))) {
            throw new StoreException(
                    StoreException.Code.OVERLOADED,
                    "no partition that the policy allows accepts new customers at present: they are full, drained or unreachable",
                    null);
        }
        return new Step(home, target.filter(partition -> !partition.equals(home.partition())));
    }

    private AsyncPartitionStore store(PartitionId id) {
        AsyncPartitionStore store = stores.get(id);
        if (store == null) {
            throw new SignUpRefusedException("partition " + id + " is not in the configuration");
        }
        return store;
    }
}
