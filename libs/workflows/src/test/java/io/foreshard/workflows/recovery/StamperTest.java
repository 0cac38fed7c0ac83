package io.foreshard.workflows.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StamperTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");

    private final FakeServers servers = new FakeServers();
    private final Set<PartitionId> silent = new HashSet<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final Stamper stamper = new Stamper(
            servers,
            List.copyOf(configuration().partitions().values()),
            partition -> !silent.contains(partition),
            () -> now);

    private static final class FakeServers implements Stamper.Servers {
        final Map<PartitionId, StoreStamp> stamps = new HashMap<>();
        final Set<PartitionId> unreadable = new HashSet<>();
        final Set<PartitionId> readOnly = new HashSet<>();
        KnownStores known = KnownStores.NONE;
        long revision = 1;
        long writtenAt;
        boolean isOvertaken;

        @Override
        public StoreRegister.Stored read() {
            return new StoreRegister.Stored(known, writtenAt, writtenAt == revision);
        }

        @Override
        public Optional<StoreRegister.Stored> replace(StoreRegister.Stored seen, KnownStores next) {
            if (isOvertaken) {
                return Optional.empty();
            }
            known = next;
            writtenAt = ++revision;
            return Optional.of(read());
        }

        @Override
        public long currentEpoch() {
            return revision;
        }

        @Override
        public boolean isInRule(PartitionId partition) {
            return true;
        }

        @Override
        public StoreProof prove(PartitionId partition) {
            failIf(unreadable.contains(partition));
            return new StoreProof(Optional.of(partition), "", "first", Optional.ofNullable(stamps.get(partition)));
        }

        @Override
        public boolean stamp(Examination examination, KnownStores issuer, Instant at) {
            PartitionId partition = examination.partition().id();
            failIf(readOnly.contains(partition));
            stamps.put(
                    partition,
                    new StoreStamp(
                            issuer.deployment(),
                            issuer.issued(),
                            at,
                            examination.proof().server()));
            return true;
        }

        private static void failIf(boolean fails) {
            if (fails) {
                throw new StoreException(StoreException.Code.BROKEN, "it refuses", null);
            }
        }
    }

    private static ForeshardConfiguration configuration() {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of(""))
                .set("regions", List.of("eu-west", "us-east"))
                .set("roundTrips.eu-west.us-east", Duration.ofMillis(80))
                .set("kafka.bootstrapServers", List.of("localhost:9092"))
                .set("etcd.endpoints", List.of("localhost:2379"));
        Map.of("eu-1", "eu-west", "us-1", "us-east")
                .forEach((partition, region) -> document.set("partitions." + partition + ".region", region)
                        .set("partitions." + partition + ".kind", "redis")
                        .set("partitions." + partition + ".host", region)
                        .set("partitions." + partition + ".tls.enabled", true)
                        .set("partitions." + partition + ".port", 6379));
        return document.toConfiguration(Map.of());
    }

    private boolean hasLatestStamp(PartitionId partition) {
        long issued = servers.known.issued();
        return servers.prove(partition).epoch() == issued
                && servers.known.of(partition).orElseThrow().confirmed() == issued;
    }

    private void runRoundAfterAChange() {
        servers.revision++;
        stamper.runRound();
    }

    @Test
    void whileNothingChangesTheStampsAreRenewedEveryHalfMinute() {
        stamper.runRound();
        long first = servers.known.issued();

        now = now.plusSeconds(29);
        stamper.runRound();
        assertEquals(first, servers.known.issued());

        now = now.plusSeconds(1);
        stamper.runRound();
        assertTrue(servers.known.issued() > first);
        assertTrue(hasLatestStamp(EU) && hasLatestStamp(US));
    }

    @Test
    void aStoreThatTakesNoStampFailsTheRoundAfterTheOthersHaveTheirs() {
        stamper.runRound();
        servers.readOnly.add(EU);

        assertThrows(StoreException.class, this::runRoundAfterAChange);
        assertEquals(List.of(false, true), List.of(hasLatestStamp(EU), hasLatestStamp(US)));

        servers.readOnly.clear();
        stamper.runRound();
        assertTrue(hasLatestStamp(EU));
    }

    @Test
    void aStoreThatGivesNoProofFailsTheRoundAfterTheOthersHaveTheirStamps() {
        stamper.runRound();
        long first = servers.known.issued();
        servers.unreadable.add(EU);

        assertThrows(StoreException.class, this::runRoundAfterAChange);
        assertTrue(servers.known.issued() > first && hasLatestStamp(US));
    }

    @Test
    void theFirstStampWaitsForEveryStore() {
        silent.add(EU);
        stamper.runRound();

        assertEquals(KnownStores.NONE, servers.known);
        assertEquals(Map.of(), servers.stamps);
    }

    @Test
    void aStoreThatHasGoneBackGetsNoStampThatWouldHideIt() {
        stamper.runRound();
        Map<PartitionId, StoreStamp> backup = Map.copyOf(servers.stamps);
        runRoundAfterAChange();
        servers.stamps.put(EU, backup.get(EU));

        runRoundAfterAChange();
        assertEquals(backup.get(EU), servers.stamps.get(EU));
        assertTrue(hasLatestStamp(US));
    }

    @Test
    void anEtcdThatHasGoneBackFailsTheRoundAndIssuesNothing() {
        stamper.runRound();
        KnownStores backup = servers.known;
        runRoundAfterAChange();
        servers.known = backup;

        assertThrows(ControlPlaneException.class, this::runRoundAfterAChange);
        assertEquals(backup, servers.known);
    }

    @Test
    void noStoreGetsAStampThatEtcdHasNotRecorded() {
        servers.isOvertaken = true;
        stamper.runRound();

        assertEquals(Map.of(), servers.stamps);
    }
}
