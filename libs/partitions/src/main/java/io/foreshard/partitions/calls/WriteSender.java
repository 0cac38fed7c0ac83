package io.foreshard.partitions.calls;

import com.google.common.hash.HashFunction;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.ReceiptRules;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.RememberedReplies;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.codec.AnswerLines;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends batches of writes, and inquiries about them, with what this process knows of a store: its default rule, its clock and its running server. A store does
 * not judge a write for which the rule or the clock is outdated, and says so. If it has accepted no write of the batch, that is sent once more with fresh
 * knowledge. Nothing else is repeated here. A store that lacks {@link Durability} gets no write. Thread-safe; calls block.
 */
public final class WriteSender {
    private static final Logger LOG = LoggerFactory.getLogger(WriteSender.class);

    /** Lua counts exactly up to 53 bits. */
    private static final int DIGEST_BITS = 52;

    private final PartitionOptions options;
    private final KnownRule rule;
    private final StoreClock clock;
    private final ReceiptRules receipts;
    private final Calls calls;
    private volatile String server = "";

    /** What differs between the kinds of store. Each call is one round trip. */
    public interface Calls {
        /** Sends the batch at most once. The answer is empty if it has come too late. */
        Optional<AnswerLines> apply(DefaultRule rule, Envelope envelope, List<Write> writes);

        Receipt.Found inquire(Envelope envelope);

        /** Reads the store's clock, and returns the name of its running server. */
        String greet();

        /** Returns the hash function by which the store makes the digest of a long string. */
        HashFunction digest();

        /** Returns the failure for the message of a write that has failed alone. */
        StoreException failure(String message);
    }

    /** A batch's identity, and its times by the store's clock. */
    public record Envelope(UUID sender, long number, long deadlineMillis, long keptUntilMillis) {}

    public WriteSender(PartitionOptions options, KnownRule rule, StoreClock clock, Calls calls) {
        this.options = options;
        this.rule = rule;
        this.clock = clock;
        this.receipts = new ReceiptRules(options.retryWindow());
        this.calls = calls;
    }

    public void greet() {
        server = calls.greet();
    }

    public BatchId begin(UUID sender, long number) {
        long nanos = System.nanoTime();
        return new BatchId(sender, number, server, nanos, clock.millisAt(nanos));
    }

    /** See {@link PartitionStore#apply(BatchId, List)}. */
    public List<WriteOutcome> apply(BatchId batch, List<Write> writes) {
        PartitionStore.requireBatch(writes);
        DefaultRule known = rule.get();
        Optional<StoreException> lack = Durability.refusalOf(options);
        if (lack.isPresent() || writes.isEmpty()) {
            return writes.stream()
                    .map(write -> refused(write, lack.orElseThrow()))
                    .toList();
        }
        Optional<AnswerLines> answer = calls.apply(known, envelope(batch), writes);
        List<String> lines = answer.map(AnswerLines::lines).orElse(List.of());
        if (answer.isEmpty() || (lines.contains("RULE") && lines.stream().noneMatch(AnswerLines::isAccepted))) {
            greet();
            known = rule.read();
            answer = calls.apply(known, envelope(batch), writes);
        } else if (lines.contains("RULE")) {
            readRuleQuietly();
        }
        return answer.isEmpty()
                ? Collections.nCopies(writes.size(), notJudged())
                : outcomes(answer.get(), known, writes);
    }

    /** The answers to the accepted writes must not be lost over this. The others come again, and a later batch tries again. */
    private void readRuleQuietly() {
        try {
            var _ = rule.read();
        } catch (StoreException e) {
            LOG.debug("the default rule cannot be read", e);
        }
    }

    /** See {@link PartitionStore#inquire}. */
    public List<WriteOutcome> inquire(BatchId batch, List<Write> writes, PartitionStore store) {
        Receipt.Found found = calls.inquire(envelope(batch));
        server = found.server();
        List<WriteOutcome> kept = receipts.resolve(batch, writes.size(), found);
        return IntStream.range(0, writes.size())
                .mapToObj(i -> RememberedReplies.restore(writes.get(i), kept.get(i), store, this::digest))
                .toList();
    }

    private long digest(Bytes text) {
        return ByteBuffer.wrap(calls.digest().hashBytes(text.array()).asBytes()).getLong()
                >>> (Long.SIZE - DIGEST_BITS);
    }

    private Envelope envelope(BatchId batch) {
        long decidedMillis = clock.millisAt(batch.nanos());
        return new Envelope(
                batch.sender(),
                batch.number(),
                receipts.deadline(decidedMillis),
                receipts.keptUntil(batch, decidedMillis));
    }

    private List<WriteOutcome> outcomes(AnswerLines answer, DefaultRule known, List<Write> writes) {
        List<WriteOutcome> outcomes = new ArrayList<>(writes.size());
        Map<ItemId, WriteOutcome> stopped = new HashMap<>();
        for (Write write : writes) {
            String line = answer.lines().get(outcomes.size());
            outcomes.add(
                    AnswerLines.isAccepted(line)
                            ? answer.accepted(line)
                            : stopped.computeIfAbsent(write.item(), _ -> notAccepted(line, known, write)));
        }
        return outcomes;
    }

    private WriteOutcome notAccepted(String line, DefaultRule known, Write write) {
        String[] words = line.split(" ", 2);
        return switch (words[0]) {
            case "REFUSED" -> refused(AnswerLines.Refused.parse(line), known, write);
            case "RESERVED" -> new WriteOutcome.Refused(new Refusal.Reserved());
            case "FAILED" -> new WriteOutcome.Failed(calls.failure(words[1]));
            case "SKIPPED" -> WriteOutcome.notTried();
            case "RULE" -> notJudged();
            default -> throw new IllegalStateException("partition " + options.id() + " has answered " + words[0]);
        };
    }

    private WriteOutcome refused(AnswerLines.Refused found, DefaultRule known, Write write) {
        OwnerRecord effective =
                OwnerRules.effective(options.id(), write.item().customerId(), found.own(), found.customer(), known);
        return OwnerRules.refusal(options.id(), effective, write.epoch())
                .<WriteOutcome>map(WriteOutcome.Refused::new)
                .orElseGet(() -> refused(
                        write,
                        options.failure(
                                StoreException.Code.BROKEN,
                                "refused what its rules allow: " + effective + " at epoch " + write.epoch(),
                                null)));
    }

    /** A customer who may be new is offered another home first. If it has data here after all, its write comes again, and fails then. */
    private static WriteOutcome refused(Write write, StoreException failure) {
        return write.onlyIfKnown()
                ? new WriteOutcome.Refused(new Refusal.UnknownCustomer())
                : new WriteOutcome.Failed(failure);
    }

    private static WriteOutcome notJudged() {
        return new WriteOutcome.Failed(new StoreException(
                StoreException.Code.OVERLOADED,
                "the write has come too late, or the partition is changing its default rule",
                null));
    }
}
