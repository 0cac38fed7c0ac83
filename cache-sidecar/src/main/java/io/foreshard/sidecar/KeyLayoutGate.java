package io.foreshard.sidecar;

import com.google.common.collect.MapMaker;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.members.KeyLayoutRegister;
import io.foreshard.controlplane.members.UnconvertedItems;
import io.foreshard.core.ItemId;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.command.KeySpace;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Chooses between a key's present and former item by the {@link KeyLayout}, and holds the permit for former items. {@code foreshard init} moves no key while
 * that exists, so an answer that a former item has given under the permit is valid, however long this process was paused. Thread-safe.
 */
final class KeyLayoutGate implements KeySpace.Layout {

    private static final Duration CHECK_EVERY = Duration.ofMillis(250);

    private final FormerItems former;
    private final Supplier<KeyLayout> layout;
    private final LongSupplier layoutRevision;
    private final KeyLayoutRegister register;
    private final SessionLease lease;
    private final Duration requestTimeout;

    /** The id of the lease under which the permit was taken. */
    private volatile OptionalLong permit = OptionalLong.empty();

    private volatile OptionalLong lastUseNanos = OptionalLong.empty();

    /** These very objects, while a request has them. An item without a known successor does not show whether it is a former one. */
    private final Set<ItemId> chosenUnderPermit =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    private volatile Optional<Loaded> loaded = Optional.empty();

    /** A call without an answer may have left the permit in etcd. */
    private boolean mayBeInEtcd;

    private record Loaded(long layoutRevision, UnconvertedItems items) {}

    KeyLayoutGate(
            FormerItems former,
            Supplier<KeyLayout> layout,
            LongSupplier layoutRevision,
            KeyLayoutRegister register,
            SessionLease lease,
            Duration requestTimeout) {
        this.former = former;
        this.layout = layout;
        this.layoutRevision = layoutRevision;
        this.register = register;
        this.lease = lease;
        this.requestTimeout = requestTimeout;
    }

    @Override
    public Optional<ItemId> itemOf(int database, byte[] key, ItemId present) {
        KeyLayout now = layout.get();
        ItemId before = now == KeyLayout.CURRENT ? present : former.of(database, key);
        if (before.equals(present)) {
            return Optional.of(present);
        }
        if (now == KeyLayout.MIXED) {
            return former.successorOf(before)
                    .or(() -> unconverted().map(left -> left.contains(before) ? before : present));
        }
        if (now != KeyLayout.FORMER || !hasPermit()) {
            return Optional.empty();
        }
        lastUseNanos = OptionalLong.of(System.nanoTime());
        chosenUnderPermit.add(before);
        return Optional.of(before);
    }

    /** Returns whether a home may still be asked for this item, and its answer still counts. A transaction can hold its keys for any time. */
    boolean mayUse(Key key) {
        if (lastUseNanos.isEmpty() || hasPermit()) {
            return true;
        }
        return former.successorOf(key.item())
                .map(key.item()::equals)
                .orElseGet(() ->
                        layout.get().isConverted() && (!chosenUnderPermit.contains(key.item()) || wasLeft(key.item())));
    }

    private boolean wasLeft(ItemId item) {
        return unconverted().filter(left -> left.contains(item)).isPresent();
    }

    /** Only etcd has them, so they are unknown until it has answered. */
    private Optional<UnconvertedItems> unconverted() {
        return loaded.filter(held -> held.layoutRevision() == layoutRevision.getAsLong())
                .map(Loaded::items);
    }

    private boolean hasPermit() {
        OptionalLong taken = permit;
        return taken.isPresent() && taken.equals(lease.id());
    }

    /** The unconverted items are loaded before the first request, if etcd answers. */
    void start(Supervisor supervisor) {
        try {
            loadUnconverted();
        } catch (ControlPlaneException _) {
            // The task tries again, and reports the failure.
        }
        supervisor.start(Task.every("former-items", CHECK_EVERY, this::follow)
                .failureMeans("long and binary keys may be refused"));
    }

    private void follow() {
        loadUnconverted();
        followPermit();
    }

    /** It asks etcd only under a layout that is MIXED, and once for each. */
    private void loadUnconverted() {
        long revision = layoutRevision.getAsLong();
        if (layout.get() == KeyLayout.MIXED && revision != 0 && unconverted().isEmpty()) {
            loaded = register.unconverted(revision).map(items -> new Loaded(revision, items));
        }
    }

    /** Takes the permit, or returns it once the requests for former items have ended. */
    private void followPermit() {
        OptionalLong held = lease.id();
        if (held.isEmpty()) {
            return;
        }
        if (layout.get() == KeyLayout.FORMER) {
            if (!held.equals(permit)) {
                mayBeInEtcd = true;
                permit = register.takePermit(held.getAsLong()) ? held : OptionalLong.empty();
            }
        } else if (mayBeInEtcd && isDrained()) {
            permit = OptionalLong.empty();
            register.releasePermit(held.getAsLong());
            mayBeInEtcd = false;
        }
    }

    private boolean isDrained() {
        OptionalLong used = lastUseNanos;
        return used.isEmpty() || System.nanoTime() - used.getAsLong() > requestTimeout.toNanos();
    }
}
