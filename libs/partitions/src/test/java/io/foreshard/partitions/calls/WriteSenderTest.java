package io.foreshard.partitions.calls;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.RULE;
import static io.foreshard.core.store.StoreFixture.operation;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.PartitionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Which writes are sent a second time, and what a failure of that second round trip concerns. */
class WriteSenderTest {

    private static final WriteOutcome APPLIED =
            new WriteOutcome.Accepted(new Mutation.Reply.Amount(1), 1, OptionalLong.empty(), false);

    private final Write judged = increment("judged");
    private final Write unjudged = increment("unjudged");
    private final List<List<Write>> sent = new ArrayList<>();

    private static Write increment(String item) {
        return new Write(new ItemId("c", item), 1, operation(), new Mutation.Add(1));
    }

    private WriteSender sender(WriteSender.Call call) {
        PartitionOptions options = PartitionOptions.of(HERE, PartitionOptions.Kind.REDIS, "127.0.0.1", 1, "0");
        KnownRule rule = new KnownRule(options, () -> RULE);
        rule.set(RULE);
        return new WriteSender(options, rule, () -> {}, (known, writes) -> {
            sent.add(writes);
            return call.send(known, writes);
        });
    }

    @Test
    void anAppliedWriteKeepsItsAnswerWhenAnotherOfItsBatchFailsInTheSecondRoundTrip() {
        StoreException busy = new StoreException(StoreException.Code.OVERLOADED, "busy", null);
        WriteSender sender = sender((rule, writes) -> {
            if (sent.size() > 1) {
                throw busy;
            }
            return List.of(Optional.empty(), Optional.of(APPLIED));
        });

        assertEquals(List.of(new WriteOutcome.Failed(busy), APPLIED), sender.send(List.of(unjudged, judged)));
        assertEquals(List.of(List.of(unjudged, judged), List.of(unjudged)), sent);
    }

    @Test
    void aWriteWithoutAnAnswerIsLeftToTheCaller() {
        WriteSender sender = sender((rule, writes) -> {
            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "reset", null);
        });

        assertEquals(
                StoreException.Code.OUTCOME_UNKNOWN,
                assertThrows(StoreException.class, () -> sender.sendOne(judged)).code());
        assertEquals(1, sent.size());
    }

    @Test
    void aWriteThatIsNotJudgedTwiceIsReportedAsNotDone() {
        WriteSender sender = sender((rule, writes) -> List.of(Optional.empty()));

        assertEquals(
                StoreException.Code.OVERLOADED,
                assertThrows(StoreException.class, () -> sender.sendOne(unjudged))
                        .code());
        assertEquals(2, sent.size());
    }
}
