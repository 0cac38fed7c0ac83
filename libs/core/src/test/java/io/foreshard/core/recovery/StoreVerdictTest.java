package io.foreshard.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd has issued the stamp 100 of the deployment "prod". The store of eu-1 has confirmed 90, as the database "one" at the address "here". */
class StoreVerdictTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final KnownStores KNOWN =
            KnownStores.NONE.issuing("prod", 100).with(EU, new KnownStores.Entry("here", "one", 90));

    @ParameterizedTest(name = "{7}")
    @CsvSource({
        "eu-1, here, one, first, prod, 90, CURRENT, nothing has happened",
        "eu-1, here, one, first, prod, 100, CURRENT, a stamp is not confirmed yet",
        "eu-1, there, one, first, prod, 90, CURRENT, another host spells the address differently",
        "eu-1, here, one, second, prod, 90, RESTARTED, a crash",
        "eu-1, there, one, second, prod, 90, RESTARTED, a current standby at another address",
        "eu-1, here, two, first, prod, 90, RESTARTED, a dump at the known address",
        "eu-1, here, one, second, prod, 80, BEHIND, a restore",
        "eu-1, here, one, first, prod, 80, BEHIND, a restore into the running server",
        "eu-1, there, two, first, prod, 90, COPY, a fresh dump for staging",
        "eu-1, there, one, second, prod, 80, COPY, an outdated clone",
        "eu-1, here, one, first, prod, 101, AHEAD_OF_ETCD, etcd was restored",
        "eu-1, here, one, first, staging, 95, OTHER_DEPLOYMENT, a store of staging",
        "us-1, here, one, first, prod, 90, OTHER_PARTITION, swapped addresses"
    })
    void a_proof_is_judged(
            String partition,
            String address,
            String database,
            String incarnation,
            String deployment,
            long epoch,
            StoreVerdict expected,
            String situation) {
        StoreStamp stamp = new StoreStamp(deployment, epoch, Instant.EPOCH, "first one");
        StoreProof proof =
                new StoreProof(Optional.of(new PartitionId(partition)), database, incarnation, Optional.of(stamp));

        assertEquals(expected, StoreVerdict.of(EU, address, proof, KNOWN), situation);
    }

    @Test
    void a_store_without_a_stamp_is_trusted_only_until_it_has_had_one() {
        StoreProof released = new StoreProof(Optional.of(EU), "one", "first", Optional.empty());
        StoreProof empty = new StoreProof(Optional.empty(), "", "first", Optional.empty());

        assertEquals(StoreVerdict.CURRENT, StoreVerdict.of(EU, "here", released, KnownStores.NONE));
        assertEquals(StoreVerdict.CURRENT, StoreVerdict.of(EU, "here", empty, KnownStores.NONE));
        assertEquals(StoreVerdict.BEHIND, StoreVerdict.of(EU, "here", released, KNOWN));
        assertEquals(StoreVerdict.EMPTY, StoreVerdict.of(EU, "here", empty, KNOWN));
    }
}
