package io.foreshard.executor.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.workflows.residency.ViolationScan.Count;
import io.foreshard.workflows.residency.ViolationScan.Findings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ViolationLogTest {

    private static final List<OperatorPolicy> EU = List.of(policy("eu"));
    private static final List<OperatorPolicy> US = List.of(policy("us"));

    private final ViolationLog log = new ViolationLog();

    private static OperatorPolicy policy(String region) {
        return new OperatorPolicy("de", "de-*", "*", Set.of(new Region(region)), null, false, null, null);
    }

    private static Findings found(long items, long homes, String... unread) {
        return new Findings(Map.of("de", new Count(items, homes, 0)), List.of(), List.of(unread));
    }

    @Test
    void thereIsOneLineAtTheStartAndOneAtTheEnd() {
        assertEquals(
                List.of("policy de: 30 of 1,204 items and 0 copies are where it forbids them;"
                        + " the items are migrated now"),
                log.lines(EU, found(1204, 30)));
        assertEquals(List.of(), log.lines(EU, found(1204, 7)));
        List<String> end = List.of("policy de: all 1,204 items are where it allows them");
        assertEquals(end, log.lines(EU, found(1204, 0)));
        assertEquals(List.of(), log.lines(EU, found(1205, 0)));
        assertEquals(end, log.lines(US, found(1204, 0)), "another policy of this name");
    }

    @Test
    void nothingIsPromisedWhileAPartitionDoesNotAnswer() {
        assertEquals(List.of(), log.lines(EU, found(1204, 0, "eu-1 does not answer")));
        assertEquals(Map.of(), ViolationLog.left(EU, found(1204, 0, "eu-1 does not answer")));
        assertEquals(Map.of("de", 7L), ViolationLog.left(EU, found(1204, 7, "eu-1 does not answer")));
        assertEquals(Map.of("de", 0L), ViolationLog.left(EU, found(1204, 0)));
    }
}
