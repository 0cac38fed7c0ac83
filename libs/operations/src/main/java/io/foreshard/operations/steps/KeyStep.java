package io.foreshard.operations.steps;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.conversion.EtcdConversion;
import io.foreshard.controlplane.members.KeyLayoutRegister;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.status.ServerChecks;
import io.foreshard.partitions.AsyncPartitionStore;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Gives long and binary keys to the customers of their prefixes, see {@link FormerItems}. It has to wait until release 0.6 has gone, so it has no number, and
 * the processes start without it: the sidecars use the former items until then. They refuse these keys from the step's beginning to its end, so that nothing
 * changes a key while it is moved. The {@link OperationIdStep} comes just before, under the same condition. For one thread; calls block.
 */
public record KeyStep(Servers servers, Map<PartitionId, AsyncPartitionStore> stores, Consumer<String> onWait) {

    private static final String MISSING = "long and binary keys do not belong to their customers yet";

    /** Returns what an operator has to do if the step is missing. */
    public static Optional<String> reminder(EtcdClient etcd) {
        return switch (new KeyRuleRegister(etcd).read().layout()) {
            case FORMER -> Optional.of(MISSING + "; run foreshard init once no process of release 0.6 runs");
            case CHANGING ->
                Optional.of(MISSING + ", and are refused; run foreshard init once no process of release 0.6 runs");
            case MIXED, CURRENT -> Optional.empty();
        };
    }

    /** Returns why keys with this prefix may be stored under another customer, where neither an erasure nor a policy finds them. */
    public static Optional<String> doubtAbout(String customerId, EtcdClient etcd) {
        String stored = ClientKey.customerId(customerId.getBytes(StandardCharsets.UTF_8));
        if (!stored.equals(customerId) && customerId.indexOf(':') < 0 && !customerId.isEmpty()) {
            return Optional.of("the keys of so long an id belong to the customer " + stored);
        }
        if (FormerItems.mayLackSuccessors(customerId)
                && new KeyRuleRegister(etcd).read().layout() == KeyLayout.MIXED) {
            return Optional.of(
                    "long keys that an earlier release has stored for such an id could not be converted; FORESHARD.KEY names their customers");
        }
        return reminder(etcd);
    }

    /** Returns why the step has to wait for a later run, if it does. */
    Optional<String> take(Consumer<String> onChange) {
        EtcdClient etcd = servers.etcd();
        ProcessWait wait = new ProcessWait(servers, onWait);
        OperationIdStep ids = new OperationIdStep(stores);
        if (new KeyRuleRegister(etcd).read().layout().isConverted()) {
            // A store has returned from a backup.
            if (ids.isMissing() && earlierProcesses().isEmpty()) {
                ids.take(onChange);
            }
            return Optional.empty();
        }
        Optional<String> obstacle =
                unusableStores().or(() -> wait.await(() -> earlierProcesses().or(wait::silentRegions)));
        if (obstacle.isPresent()) {
            // An etcd that was lost has no layout either, and its keys may have been converted long ago.
            if (earlierProcesses().isPresent()) {
                new KeyLayoutRegister(etcd).keepFormer();
            }
            return obstacle.map(why -> MISSING + ", because " + why + "; then run foreshard init again");
        }
        ids.take(onChange);
        convert(wait, onChange);
        return Optional.empty();
    }

    private void convert(ProcessWait wait, Consumer<String> onChange) {
        KeyLayoutRegister layouts = new KeyLayoutRegister(servers.etcd());
        // A sidecar that joins after this reading keeps the conversion from beginning, and an earlier one is seen.
        KeyRuleRegister.Registered seen = new KeyRuleRegister(servers.etcd()).read();
        earlierProcesses().ifPresent(KeyStep::refuse);
        KeyLayoutRegister.Conversion conversion = layouts.begin(seen).orElseThrow(KeyStep::overtaken);
        wait.await(
                        servers.configuration().sidecar().requestTimeout(),
                        () -> layouts.permits() == 0
                                ? Optional.empty()
                                : Optional.of("sidecars are completing their requests for long and binary keys"))
                .ifPresent(KeyStep::refuse);
        KeyConversion.Outcome outcome = new KeyConversion(servers, stores, new FormerItems(seen.rules())).run();
        if (!layouts.finish(conversion, outcome.left())) {
            throw overtaken();
        }
        onChange.accept(
                "keys: long and binary keys belong to their customers; " + Words.number(outcome.keys()) + " converted");
    }

    private Optional<String> earlierProcesses() {
        Set<String> running = new EtcdConversion(servers.etcd()).earlierProcesses();
        return running.isEmpty()
                ? Optional.empty()
                : Optional.of("release 0.6 is running; upgrade " + String.join(", ", running));
    }

    private Optional<String> unusableStores() {
        Set<PartitionId> missing =
                new TreeSet<>(servers.configuration().partitions().keySet());
        missing.removeAll(stores.keySet());
        missing.removeAll(new StoreRegister(servers.etcd()).read().known().lost());
        if (!missing.isEmpty()) {
            return Optional.of("the partitions " + missing + " have to be usable");
        }
        for (AsyncPartitionStore store : stores.values()) {
            try {
                new ServerChecks(servers)
                        .requireTrusted(
                                servers.configuration().partition(store.id()).orElseThrow(), store);
            } catch (OperationException e) {
                return Optional.of("partition " + store.id() + " " + e.getMessage());
            }
        }
        return Optional.empty();
    }

    private static void refuse(String why) {
        throw OperationException.refused(MISSING + ", because " + why + "; run foreshard init again");
    }

    private static OperationException overtaken() {
        return OperationException.refused(
                MISSING + ", because a sidecar or another init has started meanwhile; run foreshard init again");
    }
}
