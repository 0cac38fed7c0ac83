package io.foreshard.sidecar;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all sidecars on the same key rules. The rules decide under which identity a key is stored, so a sidecar with other rules would not find what the
 * others have written. They can only change while no sidecar runs, and only if that hides no stored key or the operator has confirmed that it may.
 */
final class KeyRuleAgreement {

    private static final Logger LOG = LoggerFactory.getLogger(KeyRuleAgreement.class);
    private static final int PAGE = 2_000;
    private static final int EXAMPLES = 3;
    private static final long PAUSE_MILLIS = 100;

    /** The lease of a sidecar that was killed outlives it by some seconds. */
    private static final Duration SIDECARS_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration STORES_TIMEOUT = Duration.ofMinutes(1);

    private final KeyRules own;
    private final ForeshardConfiguration configuration;
    private final KeyRuleRegister register;
    private final Collection<? extends PartitionStore> stores;
    private final DefaultRule rule;
    private final LocalPolicySnapshots snapshots;
    private final LimitedLog mismatches = LimitedLog.oncePerOutage(LOG);
    private volatile boolean agreed = true;
    private volatile KeyLayout layout = KeyLayout.CHANGING;
    private volatile long layoutRevision;
    private boolean hasHeardEtcd;
    private boolean wasConverted;

    KeyRuleAgreement(
            ForeshardConfiguration configuration,
            KeyRuleRegister register,
            Collection<? extends PartitionStore> stores,
            DefaultRule rule,
            LocalPolicySnapshots snapshots) {
        this.snapshots = snapshots;
        this.own = new KeyRules(configuration.sidecar().keyRules());
        this.configuration = configuration;
        this.register = register;
        this.stores = stores;
        this.rule = rule;
    }

    /** False while etcd holds other rules, which happens if they were changed while this sidecar could not reach it. */
    boolean holds() {
        return agreed;
    }

    /**
     * Returns once this sidecar may serve. Without etcd it goes by the snapshots in its region's stores, and is checked when etcd is back.
     *
     * @param etcdAnswers false if etcd is known to be unavailable
     * @throws IllegalStateException if it may not use its rules
     */
    void join(String sidecar, SessionLease lease, boolean etcdAnswers, Resources resources)
            throws InterruptedException {
        LimitedLog waiting = LimitedLog.oncePerOutage(LOG);
        long deadlineNanos = System.nanoTime() + SIDECARS_TIMEOUT.toNanos();
        boolean mayStart = !etcdAnswers && mayStartWithoutEtcd();
        while (!mayStart) {
            try {
                mayStart = tryToJoin(sidecar, lease, System.nanoTime() < deadlineNanos);
                if (mayStart) {
                    KeyRuleRegister.Registered joined = register.read();
                    layoutRevision = joined.layoutRevision();
                    layout = joined.layout();
                    snapshots.replaceOtherThan(joined.rules());
                }
            } catch (ControlPlaneException e) {
                waiting.warn("sidecar.keyRules cannot be compared with those in etcd yet: {}", e.getMessage());
                mayStart = mayStartWithoutEtcd();
            }
            if (!mayStart) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
        register.stay(sidecar, lease);
        resources.add(register.watch(this::compare));
    }

    /** Without a snapshot, only a sidecar that has no rules starts. */
    boolean mayStartWithoutEtcd() throws InterruptedException {
        List<PolicySnapshotHead> heads = snapshots.usable();
        if (!heads.stream().allMatch(head -> head.hasKeyRules(own))) {
            mismatches.warn(
                    "sidecar.keyRules is {}, but the stores of this region have other rules; restore those, or wait for etcd",
                    own.rules());
            return false;
        }
        heads.forEach(this::takeLayout);
        return !heads.isEmpty() || own.equals(KeyRules.NONE);
    }

    private boolean tryToJoin(String sidecar, SessionLease lease, boolean waitsForOthers) throws InterruptedException {
        KeyRuleRegister.Registered seen = register.read();
        if (!seen.rules().equals(own)) {
            Set<String> running = register.sidecars();
            if (!running.isEmpty() && waitsForOthers) {
                return false;
            }
            Optional<String> obstacle = running.isEmpty()
                    ? hiddenKeys(seen.rules())
                    : Optional.of("Sidecars that use those are running: " + running
                            + ". Use the same rules, or stop all sidecars before you start one with new rules.");
            if (register.read().revision() != seen.revision()) {
                return false;
            }
            if (obstacle.isPresent()) {
                throw new IllegalStateException("sidecar.keyRules is " + own.rules()
                        + ", but the data was written under " + seen.rules().rules() + ". " + obstacle.get());
            }
        }
        // An etcd that is full still answers reads, but grants no lease and takes no write. That must not keep a
        // sidecar with the right rules from starting.
        if (!waitsForOthers && seen.rules().equals(own)) {
            return true;
        }
        return lease.isHeld() && register.join(seen, own, sidecar, lease);
    }

    private Optional<String> hiddenKeys(KeyRules before) throws InterruptedException {
        if (configuration.sidecar().abandonKeysFor().equals(own.fingerprint())) {
            return Optional.empty();
        }
        LOG.info("sidecar.keyRules has changed; looking for stored keys that the change would hide");
        List<String> examples = new ArrayList<>();
        for (PartitionStore store : stores) {
            try {
                awaitAnswer(store);
                findHidden(store, before, examples);
            } catch (StoreException e) {
                return Optional.of("Partition '" + store.id()
                        + "' cannot be checked for keys that the change would hide: " + e.getMessage());
            }
        }
        return examples.isEmpty()
                ? Optional.empty()
                : Optional.of("The change may hide stored keys, such as " + examples
                        + ". Restore the rules, or delete those keys first, or give them up with sidecar.abandonKeysFor: "
                        + own.fingerprint());
    }

    /** The first contact of a new process can time out on a busy machine, which is no reason to refuse the start. */
    private void awaitAnswer(PartitionStore store) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + STORES_TIMEOUT.toNanos();
        while (true) {
            try {
                store.initialize(rule);
                return;
            } catch (StoreException e) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private void findHidden(PartitionStore store, KeyRules before, List<String> examples) {
        String cursor = PartitionStore.ItemPage.START;
        do {
            PartitionStore.ItemPage page = store.listAll(cursor, PAGE);
            page.items().stream()
                    .filter(listed -> listed.role() != Role.SHADOW && listed.role() != Role.RELEASED)
                    .map(PartitionStore.Listed::item)
                    .filter(item -> !configuration.tables().containsKey(item.itemId()) && before.differsFor(item, own))
                    .limit(EXAMPLES - examples.size())
                    .forEach(item -> examples.add(abbreviated(item)));
            cursor = page.next();
        } while (!cursor.equals(PartitionStore.ItemPage.END) && examples.size() < EXAMPLES);
    }

    /** The name of a session is as good as a password, so only the first half of a key is logged. */
    private static String abbreviated(ItemId item) {
        String name = ClientKey.of(item).name().utf8();
        return name.substring(0, (name.length() + 1) / 2).replaceAll("\\p{Cntrl}", "?") + "...";
    }

    /** Refuses all keys if a store has got other rules. Only etcd lifts that, since a second store may just be behind. */
    synchronized void compareWithSnapshot(PolicySnapshotHead head) {
        takeLayout(head);
        if (agreed && !hasHeardEtcd && !head.hasKeyRules(own)) {
            LOG.error("sidecar.keyRules is {}, but the stores have got other rules; all keys are refused", own.rules());
            agreed = false;
        }
    }

    private synchronized void takeLayout(PolicySnapshotHead head) {
        if (!hasHeardEtcd && layout == KeyLayout.CHANGING) {
            layout = KeyLayout.in(head.keyRules());
        }
    }

    /** Returns CHANGING until etcd or a snapshot has said more. */
    KeyLayout layout() {
        return layout;
    }

    /** Returns 0 until etcd has answered. It is at least as new as a {@link #layout} that was read before. */
    long layoutRevision() {
        return layoutRevision;
    }

    private synchronized void compare(KeyRuleRegister.Registered seen) {
        hasHeardEtcd = true;
        wasConverted |= layout.isConverted();
        layoutRevision = seen.layoutRevision();
        // An etcd that returns from a backup does not bring the former items back.
        layout = wasConverted && seen.layout() == KeyLayout.FORMER ? KeyLayout.CHANGING : seen.layout();
        KeyRules registered = seen.rules();
        boolean same = registered.equals(own);
        if (agreed && !same) {
            LOG.error(
                    "sidecar.keyRules is {}, but the other sidecars use {}; all keys are refused until this sidecar is restarted with those",
                    own.rules(),
                    registered.rules());
        }
        agreed = same;
    }
}
