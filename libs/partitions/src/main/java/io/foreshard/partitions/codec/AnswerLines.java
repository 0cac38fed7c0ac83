package io.foreshard.partitions.codec;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Mutation.Failure;
import io.foreshard.core.store.Mutation.Reply;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.WriteOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads what both kinds of store answer to a batch, and keep in its receipt: a line for each write, and the returned strings one after the other. Single
 * spaces divide a line into words, which may be empty.
 *
 * <pre>
 * +REPLY version tracked expiry amount digest   accepted; the amount of +TEXT is its length, and only a string that no receipt keeps has a digest
 * REFUSED role epoch fence claim closed inherited successor home epoch   the item's owner record, and its customer's entry
 * RESERVED  another writer has its turn at the item
 * FAILED message
 * RULE      the sender goes by another default rule
 * SKIPPED   it follows a write that was not accepted, or an earlier write of its item was not, or one that it is joined with
 * </pre>
 *
 * For one thread.
 */
public final class AnswerLines {
    private final List<String> lines;
    private final byte[] texts;
    private int textsRead;

    /** A refusal, which the caller judges. */
    public record Refused(OwnerRecord own, Optional<Home> customer) {
        public static Refused parse(String line) {
            String[] words = line.split(" ", -1);
            OwnerRecord own = new OwnerRecord(
                    Role.valueOf(words[1]),
                    Long.parseLong(words[2]),
                    new Fence(Long.parseLong(words[3]), Long.parseLong(words[4])),
                    words[5].equals("1"),
                    words[6].equals("1"),
                    partition(words[7]));
            return new Refused(own, partition(words[8]).map(home -> new Home(home, Long.parseLong(words[9]))));
        }

        private static Optional<PartitionId> partition(String name) {
            return name.isEmpty() ? Optional.empty() : Optional.of(new PartitionId(name));
        }
    }

    public AnswerLines(String lines, byte @Nullable [] texts) {
        this.lines = lines.lines().toList();
        this.texts = texts == null ? new byte[0] : texts;
    }

    /** @param lines are null if the batch was cancelled */
    public static Receipt receipt(long number, @Nullable String lines, byte @Nullable [] texts) {
        if (lines == null) {
            return Receipt.cancelling(number);
        }
        AnswerLines kept = new AnswerLines(lines, texts);
        List<WriteOutcome> outcomes = new ArrayList<>();
        for (String line : kept.lines) {
            outcomes.add(isAccepted(line) ? kept.accepted(line, /* isKept= */ true) : WriteOutcome.notTried());
        }
        return new Receipt(number, false, outcomes);
    }

    public List<String> lines() {
        return lines;
    }

    public static boolean isAccepted(String line) {
        return line.charAt(0) == '+';
    }

    /** The caller has to pass all accepted lines, in their order. */
    public WriteOutcome accepted(String line) {
        return accepted(line, /* isKept= */ false);
    }

    private WriteOutcome accepted(String line, boolean isKept) {
        String[] words = line.split(" ", -1);
        Reply reply = switch (words[0]) {
            case "+DONE" -> new Reply.Done();
            case "+NOT_PERFORMED" -> new Reply.NotPerformed();
            case "+AMOUNT" -> new Reply.Amount(Long.parseLong(words[4]));
            case "+NONE" -> new Reply.Text(Optional.empty());
            case "+TEXT" ->
                isKept && !words[5].isEmpty()
                        ? new Reply.Amount(Long.parseLong(words[5]))
                        : nextText(Integer.parseInt(words[4]));
            default -> new Reply.Failed(Failure.valueOf(words[0].substring(1)));
        };
        return new WriteOutcome.Accepted(
                reply,
                Long.parseLong(words[1]),
                words[3].isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(words[3])),
                !isKept && !words[2].equals("0"));
    }

    private Reply nextText(int length) {
        textsRead += length;
        return new Reply.Text(Optional.of(
                Bytes.wrap(length == texts.length ? texts : Arrays.copyOfRange(texts, textsRead - length, textsRead))));
    }
}
