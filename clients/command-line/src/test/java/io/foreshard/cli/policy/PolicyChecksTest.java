package io.foreshard.cli.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.PlacementPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PolicyChecksTest {

    private final ForeshardConfiguration configuration = ConfigurationDocument.empty(Path.of(""))
            .set("regions", List.of("eu-west", "us-east"))
            .set("roundTrips.eu-west.us-east", Duration.ofMillis(80))
            .set("partitions.eu-west-1.region", "eu-west")
            .set("partitions.eu-west-1.kind", "redis")
            .set("partitions.eu-west-1.host", "localhost")
            .set("partitions.eu-west-1.port", 6379)
            .set("partitions.us-east-1.region", "us-east")
            .set("partitions.us-east-1.kind", "redis")
            .set("partitions.us-east-1.host", "localhost")
            .set("partitions.us-east-1.port", 6379)
            .set("kafka.bootstrapServers", List.of("localhost:9092"))
            .set("etcd.endpoints", List.of("localhost:2379"))
            .toConfiguration(Map.of());

    private void assertRefused(PlacementPolicy.Builder policy, String... words) {
        Optional<String> violation = PolicyChecks.violation(policy.build(), configuration);
        for (String word : words) {
            assertTrue(violation.orElse("accepted").contains(word), violation + " should name " + word);
        }
    }

    private static PlacementPolicy.Builder policy() {
        return PlacementPolicy.newBuilder()
                .setId("de")
                .setCustomerPattern("de-*")
                .setAllowedRegions(List.of("eu-west"));
    }

    @Test
    void a_policy_that_makes_sense_is_accepted() {
        assertEquals(Optional.empty(), PolicyChecks.violation(policy().build(), configuration));
        assertEquals(
                Optional.empty(),
                PolicyChecks.violation(
                        policy().setCustomerPattern("odd\\[1]")
                                .setPinnedPartition("eu-west-1")
                                .build(),
                        configuration));
    }

    @Test
    void what_is_unknown_is_named_with_what_is_known() {
        assertRefused(policy().setAllowedRegions(List.of("eu-west", "mars")), "'mars'", "us-east");
        assertRefused(policy().setPinnedPartition("eu-west-7"), "'eu-west-7'", "eu-west-1");
    }

    @Test
    void a_pin_outside_the_regions_is_refused() {
        assertRefused(policy().setPinnedPartition("us-east-1"), "--pin us-east-1", "us-east", "--regions");
    }

    @Test
    void a_policy_without_a_demand_is_refused() {
        assertRefused(policy().setAllowedRegions(null).setInheritsResidency(true), "demands nothing", "--regions");
    }

    @Test
    void patterns_that_match_no_id_are_refused() {
        assertRefused(policy().setCustomerPattern("de-1:profile"), "--customers", "colon", "--items");
        assertRefused(policy().setCustomerPattern(""), "--customers", "empty");
        assertRefused(policy().setItemPattern(""), "--items", "empty");
        assertRefused(policy().setItemPattern("[ab]*"), "--items", "character classes");
        assertRefused(policy().setCustomerPattern("at-*,li-*"), "--customers", "no list");
        assertRefused(policy().setCustomerPattern(" ch-*"), "--customers", "space");
        assertRefused(policy().setItemPattern("cart\\,old "), "--items", "space");
        assertRefused(policy().setItemPattern("x".repeat(600)), "--items", "longer");
        assertRefused(policy().setScoreThreshold(1.5), "--threshold", "0 to 1");
    }
}
