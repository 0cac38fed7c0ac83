package io.foreshard.partitions.calls;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.RULE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.hash.HashFunction;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.codec.AnswerLines;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which batches are sent a second time. */
class WriteSenderTest implements WriteSender.Calls {
    private static final String APPLIED = "+AMOUNT 1 0  1";
    private static final String LATE = "";
    private static final Write INCREMENT = new Write(new ItemId("c", "i"), 1, new Mutation.Add(1));

    private final Deque<String> answers = new ArrayDeque<>();
    private int rulesRead;
    private boolean isRuleReadable = true;

    /** Returns for each of two writes its failure, or "applied". The store answers until it has no answer left, and is silent then. */
    private List<String> send(String... given) {
        answers.addAll(List.of(given));
        PartitionOptions options = PartitionOptions.of(HERE, PartitionOptions.Kind.REDIS, "127.0.0.1", 1, "0");
        KnownRule rule = new KnownRule(options, () -> {
            rulesRead++;
            if (!isRuleReadable) {
                throw new StoreException(StoreException.Code.UNREACHABLE, "gone", null);
            }
            return RULE;
        });
        rule.set(RULE);
        WriteSender sender = new WriteSender(options, rule, new StoreClock(), this);
        return sender.apply(sender.begin(UUID.randomUUID(), 1), List.of(INCREMENT, INCREMENT)).stream()
                .map(outcome -> outcome instanceof WriteOutcome.Failed failed
                        ? failed.failure().code().name()
                        : "applied")
                .toList();
    }

    @Test
    void aBatchWithAnAppliedWriteIsNotSentAgainAndKeepsItsAnswerIfTheRuleCannotBeRead() {
        isRuleReadable = false;

        assertEquals(List.of("OVERLOADED", "applied"), send("RULE\n" + APPLIED));
        assertEquals(1, rulesRead);
    }

    @Test
    void aBatchThatWasNotJudgedIsSentOnceMore() {
        assertEquals(List.of("applied", "applied"), send("RULE\nRULE", APPLIED + "\n" + APPLIED));
        assertEquals(List.of("OVERLOADED", "OVERLOADED"), send(LATE, LATE));
    }

    @Test
    void aBatchWithoutAnAnswerIsLeftToTheCaller() {
        assertEquals(
                StoreException.Code.OUTCOME_UNKNOWN,
                assertThrows(StoreException.class, this::send).code());
        assertEquals(0, rulesRead);
    }

    @Override
    public Optional<AnswerLines> apply(DefaultRule rule, WriteSender.Envelope envelope, List<Write> writes) {
        if (answers.isEmpty()) {
            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "reset", null);
        }
        return Optional.of(answers.remove())
                .filter(lines -> !lines.equals(LATE))
                .map(lines -> new AnswerLines(lines, null));
    }

    @Override
    public String greet() {
        return "server";
    }

    @Override
    public Receipt.Found inquire(WriteSender.Envelope envelope) {
        throw new UnsupportedOperationException();
    }

    @Override
    public HashFunction digest() {
        throw new UnsupportedOperationException();
    }

    @Override
    public StoreException failure(String message) {
        throw new UnsupportedOperationException();
    }
}
