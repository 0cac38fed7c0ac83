package io.foreshard.partitions.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.partitions.Trimming;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the answers of {@code changes.lua}. The id of an entry of the stream is its sequence, and its fields are kind, customer, item, epoch and version.
 *
 * <p>In a store that forgets, the writes of a batch share one entry of the kind {@value #BATCH}, which has the last of their consecutive sequences. Its second
 * field holds key, epoch and version of each write, separated by the byte 255, which no UTF-8 contains.
 */
final class RedisChangeLog {
    private static final String BATCH = "WRITES";
    private static final Splitter PARTS = Splitter.on((char) 255);
    private static final int PARTS_PER_WRITE = 3;

    private RedisChangeLog() {}

    static ChangeLogPage page(RedisRows answer, long sequence, int limit) {
        long end = answer.number(1) + 1;
        long floor = answer.number(2);
        if (end < sequence) {
            // The store was restored, or replaced by a copy that lags. Its numbers go back, so the reader begins anew.
            return new ChangeLogPage(List.of(), 0, answer.number(0), true, floor, answer.text(4));
        }
        List<ChangeLogPage.Entry> entries = new ArrayList<>();
        RedisRows within = answer.list(3);
        for (int i = 0; i < within.size(); i++) {
            add(within.list(i), entries);
        }
        // A batch that ends beyond the page may begin within it.
        RedisRows beyond = answer.list(5);
        long first = Math.max(sequence, floor);
        entries.removeIf(entry -> entry.sequence() < first);
        if (beyond.size() > 0 && entries.size() < limit) {
            add(beyond.list(0), entries);
            entries.removeIf(entry -> entry.sequence() < first);
        }
        List<ChangeLogPage.Entry> page = entries.subList(0, Math.min(limit, entries.size()));
        long next = page.isEmpty() ? end : page.getLast().sequence() + 1;
        boolean full = next < end && (beyond.size() > 0 || entries.size() > limit);
        return new ChangeLogPage(page, full ? next : end, answer.number(0), full, floor, answer.text(4));
    }

    private static void add(RedisRows streamed, List<ChangeLogPage.Entry> entries) {
        String id = streamed.text(0);
        long last = Long.parseLong(id.substring(0, id.indexOf('-')));
        RedisRows fields = streamed.list(1);
        if (!fields.text(1).equals(BATCH)) {
            ChangeLogPage.Kind kind = Trimming.kindOfEntry(fields.text(1));
            ItemId item = new ItemId(fields.text(3), fields.text(5));
            entries.add(new ChangeLogPage.Entry(last, kind, item, fields.number(7), fields.number(9)));
            return;
        }
        List<String> parts = PARTS.splitToList(new String(fields.bytes(3).array(), ISO_8859_1));
        long sequence = last - parts.size() / PARTS_PER_WRITE;
        for (int i = 0; i < parts.size(); i += PARTS_PER_WRITE) {
            entries.add(new ChangeLogPage.Entry(
                    ++sequence,
                    ChangeLogPage.Kind.WRITE,
                    ItemId.parse(new String(parts.get(i).getBytes(ISO_8859_1), UTF_8)),
                    Long.parseLong(parts.get(i + 1)),
                    Long.parseLong(parts.get(i + 2))));
        }
    }
}
