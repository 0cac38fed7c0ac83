package io.foreshard.workflows.transfer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.BusyRetry;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.redis.KeyFile;
import io.foreshard.partitions.redis.SidecarClient;
import io.foreshard.partitions.tables.RowFile;
import io.foreshard.partitions.tables.RowSession;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.Resources;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Brings an export into a deployment. A sidecar writes the keys and names the homes of the rows, so policies hold as they do for any client. For one thread; calls block. */
public final class Import {

    private static final int CONNECTIONS = 16;
    private static final int KEYS_PER_CONNECTION = 250;
    private static final long BATCH_BYTES = 32 << 20;

    /** A new customer may have to be moved to an allowed partition before its first write. */
    private static final BusyRetry RETRY =
            new BusyRetry(12, Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(2)));

    private static final String EXISTS = "it has data; --overwrite replaces them";

    private final Path folder;
    private final Manifest manifest;
    private final Settings settings;
    private final ErasureRegister erasures;
    private final boolean sharesEpochs;
    private final TransferListener listener;
    private final List<KeyFile.Entry> batch = new ArrayList<>();
    private long batchBytes;

    /** @param customer the only one that is imported */
    public record Settings(URI sidecar, KeyRules keyRules, Optional<String> customer, boolean overwrites) {}

    public Import(Path folder, Manifest manifest, Settings settings, EtcdClient etcd, TransferListener listener) {
        this.folder = folder;
        this.manifest = manifest;
        this.settings = settings;
        this.erasures = new ErasureRegister(etcd);
        this.sharesEpochs = manifest.deployment()
                .equals(new StoreRegister(etcd).read().known().deployment());
        this.listener = listener;
    }

    /** Whatever answers at an address may belong to another deployment, such as a sandbox on the same machine. */
    public static boolean isSidecarOf(EtcdClient etcd, URI address) {
        try (SidecarClient sidecar = new SidecarClient(address)) {
            return sidecar.lease()
                    .filter(lease ->
                            new PolicyAcks(etcd).roll().leased().stream().anyMatch(ack -> ack.lease() == lease))
                    .isPresent();
        }
    }

    public void loadKeys() throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS, DaemonThreads.named("import"));
        try {
            KeyFile.read(folder.resolve(Manifest.KEYS), entry -> {
                batch.add(entry);
                batchBytes += entry.value().size();
                if (batch.size() == CONNECTIONS * KEYS_PER_CONNECTION || batchBytes >= BATCH_BYTES) {
                    flush(threads);
                }
            });
            flush(threads);
        } finally {
            var _ = threads.shutdownNow();
        }
    }

    private void flush(ExecutorService threads) {
        List<CompletableFuture<Void>> running =
                Lists.partition(List.copyOf(batch), batch.size() / CONNECTIONS + 1).stream()
                        .map(some -> CompletableFuture.runAsync(() -> write(some), threads))
                        .toList();
        running.forEach(AsyncPartitionStore::join);
        batch.clear();
        batchBytes = 0;
    }

    private void write(List<KeyFile.Entry> entries) {
        Map<String, List<KeyFile.Entry>> byCustomer = entries.stream()
                .collect(Collectors.groupingBy(entry -> settings.keyRules()
                        .map(entry.database(), entry.key().array())
                        .item()
                        .customerId()));
        byCustomer
                .entrySet()
                .removeIf(keys -> !isWanted(
                        keys.getKey(), Optional.empty(), keys.getValue().size()));
        try (SidecarClient sidecar = new SidecarClient(settings.sidecar())) {
            for (KeyFile.Entry entry : Iterables.concat(byCustomer.values())) {
                if (entry.expiresAtMillis().orElse(Long.MAX_VALUE) <= System.currentTimeMillis()) {
                    listener.skipped(entry.key().utf8(), "it has expired");
                } else if (attempt(entry.key().utf8(), () -> sidecar.write(entry, settings.overwrites()))) {
                    listener.keyDone();
                }
            }
        }
    }

    /** @param partitions says how to reach a partition that the sidecar names */
    public void loadRows(String group, Function<PartitionId, PartitionOptions> partitions) throws IOException {
        Map<PartitionId, RowSession> sessions = new HashMap<>();
        try (Resources resources = new Resources();
                SidecarClient sidecar = new SidecarClient(settings.sidecar());
                RowFile file = new RowFile(folder.resolve(group + Manifest.ROWS_SUFFIX))) {
            for (Optional<String> customer = file.nextCustomer();
                    customer.isPresent();
                    customer = file.nextCustomer()) {
                ItemId item = new ItemId(customer.get(), group);
                var _ = isWanted(customer.get(), Optional.of(group), 1)
                        && attempt(item.key(), () -> {
                            RowSession home = sessions.computeIfAbsent(
                                    sidecar.signUp(item), id -> resources.add(new RowSession(partitions.apply(id))));
                            OptionalLong rows = home.load(item, file, settings.overwrites());
                            rows.ifPresent(listener::rowsDone);
                            return rows.isPresent();
                        });
            }
        }
    }

    /**
     * The epochs of another deployment say nothing, so any erasure here may be the later one.
     *
     * @param items how many are skipped otherwise
     */
    private boolean isWanted(String customer, Optional<String> group, int items) {
        if (settings.customer().filter(only -> !only.equals(customer)).isPresent()) {
            return false;
        }
        long erasedAt = erasures.erasedAt(customer, group);
        boolean isErased = erasedAt > 0 && (!sharesEpochs || erasedAt >= manifest.epoch());
        for (int i = 0; isErased && i < items; i++) {
            listener.skipped(
                    customer + ":" + group.orElse(ItemId.WHOLE_CUSTOMER),
                    "the customer has been erased, and the export may be from before that");
        }
        return !isErased;
    }

    /** Returns whether the data were written, and reports why not. A server that is away ends the import. */
    private boolean attempt(String subject, Supplier<Boolean> write) {
        try {
            if (RETRY.get(write)) {
                return true;
            }
            listener.skipped(subject, EXISTS);
        } catch (StoreException e) {
            if (e.code() == StoreException.Code.UNREACHABLE) {
                throw e;
            }
            listener.failed(subject, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the import was interrupted", e);
        }
        return false;
    }
}
