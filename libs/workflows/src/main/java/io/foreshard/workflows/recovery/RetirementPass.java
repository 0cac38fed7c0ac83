package io.foreshard.workflows.recovery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.retirement.RetirementCandidates;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.retirement.RetirementPlan;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Searches stores once, and retires what they propose. A customer takes two passes, since it first returns to the home of the default rule. The fences that a
 * pass leaves are removed by the next one. The deployment must have started forgetting. To be run once; blocks.
 */
public final class RetirementPass {
    /** A Redis serves nobody else during one call. */
    private static final int RECORDS_PER_CALL = 500;

    private static final Duration BETWEEN_CALLS = Duration.ofMillis(20);

    /** One retirement has about this many candidates, which share its twenty round trips. */
    private static final int MAX_CANDIDATES = 1_000;

    /** A plan is one value in etcd, which takes 1.5 MB by default. JSON may need six bytes for a character. */
    private static final int MAX_CHARACTERS = 150_000;

    private final EtcdClient etcd;
    private final Map<PartitionId, ? extends AsyncPartitionStore> stores;
    private final Ages ages;
    private final Consumer<RetirementPlan> retired;
    private final Set<ItemId> keys = new TreeSet<>();
    private final Set<String> customers = new TreeSet<>();
    private int characters;

    /**
     * How old something has to be.
     *
     * @param forgetAfter the time since the end of a key
     * @param settledRevision see {@link RetirementCandidates}
     * @param unusedRevision a customer without keys leaves a home that it has had since this revision, and keeps a younger one for its first write
     */
    public record Ages(Duration forgetAfter, long settledRevision, long unusedRevision) {}

    /**
     * @param stores all partitions; they stay the caller's to close
     * @param retired gets each plan that was carried out
     */
    public RetirementPass(
            EtcdClient etcd,
            Map<PartitionId, ? extends AsyncPartitionStore> stores,
            Ages ages,
            Consumer<RetirementPlan> retired) {
        this.etcd = etcd;
        this.stores = stores;
        this.ages = ages;
        this.retired = retired;
    }

    /**
     * Returns whether it has got through.
     *
     * @param continues is asked before each call of a store
     */
    public boolean run(Collection<? extends AsyncPartitionStore> searched, BooleanSupplier continues) {
        new RetirementDriver(etcd, stores).finish();
        for (AsyncPartitionStore store : stores.values()) {

            new RetirementCatchUp(etcd, store).run();
        }
        raiseHorizons();
        for (AsyncPartitionStore store : searched) {
            if (!search(store.removal(), continues)) {
                return false;
            }
        }
        retireFound();
        return true;
    }

    private void raiseHorizons() {
        long currentEpoch = new ShardMap(etcd).currentEpoch();
        RetirementHead head = new RetirementRegister(etcd).head();
        MigrationRecordStore.Listing active = new MigrationRecordStore(etcd).list();
        if (!active.unreadable().isEmpty()) {
            throw new ControlPlaneException(
                    ControlPlaneException.Code.BROKEN, active.unreadable().get(0));
        }
        Horizon horizon = head.horizonOfMoves(currentEpoch, active.records());
        stores.values().forEach(store -> store.removal().raiseHorizon(horizon));
    }

    private boolean search(RecordRemoval store, BooleanSupplier continues) {
        String cursor = ItemPage.START;
        do {
            if (!continues.getAsBoolean()) {
                return false;
            }
            RecordRemoval.Page page = store.search(cursor, RECORDS_PER_CALL, ages.forgetAfter());
            page.keys().forEach(key -> add(keys, key, key.key()));
            page.customers().forEach(customerId -> add(customers, customerId, customerId));
            cursor = page.next();
            CurrentTask.reportProgress();
            Uninterruptibles.sleepUninterruptibly(BETWEEN_CALLS);
        } while (!cursor.equals(ItemPage.END));
        return true;
    }

    private <T> void add(Set<T> found, T candidate, String name) {
        found.add(candidate);
        characters += name.length();
        if (keys.size() + customers.size() >= MAX_CANDIDATES || characters >= MAX_CHARACTERS) {
            retireFound();
        }
    }

    private void retireFound() {
        List<String> atRuleHome = customers.isEmpty() ? List.of() : returnOthersToRule();
        if (!keys.isEmpty() || !atRuleHome.isEmpty()) {
            RetirementCandidates candidates =
                    new RetirementCandidates(List.copyOf(keys), atRuleHome, ages.settledRevision());
            retired.accept(new RetirementDriver(etcd, stores).retire(candidates));
        }
        keys.clear();
        customers.clear();
        characters = 0;
    }

    /** Returns those of the customers whose entries name the home of the default rule already. */
    private List<String> returnOthersToRule() {
        ShardMap map = new ShardMap(etcd);
        DefaultRule rule = map.rule().orElseThrow(map::noRule);
        List<String> atRuleHome = new ArrayList<>();
        Map<String, HomeGoal.RuleHome> away = new HashMap<>();
        for (MapRecords customer : withoutData(rule)) {
            PartitionId byRule = rule.homeOf(customer.customerId()).partition();
            customer.customer().ifPresent(entry -> {
                if (entry.home().partition().equals(byRule)) {
                    atRuleHome.add(customer.customerId());
                } else if (entry.revision() <= ages.unusedRevision()) {
                    away.put(customer.customerId(), new HomeGoal.RuleHome(byRule, entry.revision()));
                }
            });
        }
        new CustomerAssignments(etcd, stores).returnToRule(away);
        return atRuleHome;
    }

    /** A customer whose rows have moved keeps the home of its keys with them. */
    private List<MapRecords> withoutData(DefaultRule rule) {
        Set<String> withoutRows = new TreeSet<>(customers);
        for (String group : rule.tableGroups().keySet()) {
            new MapSurvey(etcd, rule, Optional.of(group))
                    .readEntries(withoutRows).stream()
                            .filter(rows -> !rows.items().isEmpty())
                            .forEach(rows -> withoutRows.remove(rows.customerId()));
        }
        return RepairEvidenceReader.ofKeys(etcd, stores).read(withoutRows).stream()
                .filter(RetirementCandidates::hasNothing)
                .map(RepairEvidence::map)
                .toList();
    }
}
