package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Glob;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ItemErasure;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.BreakingRelay.HeldRequest;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The pool repeats a call whose connection was reset. Its first attempt arrives late, or has been applied without an answer. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepeatedCallsIT {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final TwoShops shops = new TwoShops();
    private final BreakingRelay relay = BreakingRelay.to(shops.server(EU).port());
    private final AsyncPartitionStore store = openBehindRelay();
    private final TableCustomers customers = store.tables().orElseThrow();

    RepeatedCallsIT() throws SQLException, IOException {}

    private AsyncPartitionStore openBehindRelay() {
        String database = shops.server(EU).database();
        return PartitionStores.open(
                PartitionOptions.of(EU, PartitionOptions.Kind.POSTGRES, "127.0.0.1", relay.port(), database)
                        .withCredentials(Optional.of("mover"), Optional.empty())
                        .withTimeouts(new PartitionOptions.Timeouts(PATIENCE, PATIENCE, PATIENCE.multipliedBy(2))));
    }

    @AfterAll
    void stop() throws IOException {
        store.close();
        relay.close();
        shops.close();
    }

    @Test
    void aLateAttemptDoesNotBringEarlierPoliciesBack() throws Exception {
        try (HeldRequest late = resetDuring("SET patterns", () -> forbid("1"))) {
            forbid("2");
            late.deliver();
        }

        assertEquals(List.of("(t)"), shops.rows(EU, "SELECT foreshard_tables.is_forbidden('shop', '2')"));
    }

    @Test
    void aLateAttemptToPinMakesThePartitionTheOwnerOfNoLaterRecord() throws Exception {
        try (HeldRequest late = resetDuring("pin_customers", () -> customers.pin("shop", 1, page -> {}))) {
            customers.addRecords("shop", List.of("7"));
            late.deliver();
        }

        assertEquals(
                List.of("(INHERIT)"),
                shops.rowsAsSuperuser(EU, "SELECT role FROM foreshard_tables.owner WHERE customer = '7'"));
    }

    /** The caller trims the change log up to that entry, and would otherwise leave the names of the erased keys there. */
    @Test
    void anErasureWhoseCommitWasNotAnsweredStillNamesTheEndOfItsEntriesInTheChangeLog() throws Exception {
        Home closed = new Home(OwnerRules.CLOSED, 10);
        AsyncPartitionStore direct = (AsyncPartitionStore) shops.store(EU);
        direct.disownItems(List.of(new ItemId("anna", "cart")), new Home(EU, 5));
        assertTrue(direct.itemErasure().setHome("anna", closed));

        long last;
        // The driver sends the text of a COMMIT only the first time on each connection.
        try (AsyncPartitionStore fresh = openBehindRelay()) {
            CompletableFuture<HeldRequest> commit = relay.holdNext("COMMIT\0");
            CompletableFuture<ItemErasure.Erased> erasure =
                    inBackground(() -> fresh.itemErasure().eraseItems("anna", closed));
            try (HeldRequest unanswered = commit.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                unanswered.deliver();
                unanswered.reset();
            }
            last = erasure.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .lastChange()
                    .orElse(0);
        }

        assertEquals(
                List.of("(" + last + ")"),
                shops.rowsAsSuperuser(EU, "SELECT max(sequence) FROM foreshard.change_log WHERE customer = 'anna'"));
    }

    private void forbid(String customer) {
        customers.restrict("shop", List.of(new TableCustomers.Rule(new Glob(customer), true)));
    }

    /** Returns the first attempt of a call, when its repetition has been answered. */
    private HeldRequest resetDuring(String words, Runnable call) throws Exception {
        CompletableFuture<HeldRequest> request = relay.holdNext(words);
        CompletableFuture<Boolean> answer = inBackground(() -> {
            call.run();
            return true;
        });
        HeldRequest first = request.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        first.reset();
        assertTrue(answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        return first;
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
    }
}
