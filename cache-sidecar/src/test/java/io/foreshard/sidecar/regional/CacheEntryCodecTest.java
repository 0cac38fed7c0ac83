package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Values of the region's Redis as they lie between others in what a connection has read. */
class CacheEntryCodecTest {

    private static final Key KEY = Key.of(new ItemId("cust1", "cart"));
    private static final Bytes TOKEN = Bytes.wrap("0123456789abcdef".getBytes(US_ASCII));
    private static final int BEFORE = 7;
    private static final List<ItemValue> VALUES = List.of(
            new ItemValue.StringValue(Bytes.utf8("some text")),
            new ItemValue.StringValue(Bytes.EMPTY),
            ItemValue.CollectionValue.hash(Map.of(Bytes.utf8("name"), Bytes.utf8("Ada"), Bytes.EMPTY, Bytes.EMPTY)));

    private final CacheEntryCodec entries = new CacheEntryCodec((partition, key) -> Watermark.NONE);

    private static ItemCopy copy(@Nullable ItemValue value) {
        Home home = new Home(new PartitionId("eu-1"), 7);
        return new ItemCopy(KEY, value, home, 9, 2_000_000, 1_000_000, Watermark.NONE).keptUntil(1_500_000);
    }

    /** The buffer ends where the value does: whoever reads on is found out. */
    private Found decode(byte[] value) {
        ByteBuf in = Unpooled.buffer(BEFORE + value.length, BEFORE + value.length);
        in.writeZero(BEFORE).writeBytes(value);
        return entries.decode(KEY, in, BEFORE, value.length);
    }

    @Test
    void what_was_written_is_read() {
        for (ItemValue value : VALUES) {
            assertSame(copy(value), decode(CacheEntryCodec.encode(copy(value), TOKEN)));
        }
        assertSame(copy(null), decode(CacheEntryCodec.encode(copy(null), TOKEN)));
    }

    private static void assertSame(ItemCopy expected, Found found) {
        assertEquals(TOKEN, found.token());
        Copies.assertSame(expected, found.copy());
    }

    @Test
    void what_is_cut_short_is_nothing_or_shorter_and_never_reaches_beyond() {
        byte[] text = CacheEntryCodec.encode(copy(VALUES.get(0)), TOKEN);
        int textAt = text.length - "some text".length();
        for (int length = 0; length < textAt; length++) {
            assertNull(decode(Arrays.copyOf(text, length)).copy(), "cut to " + length);
        }
        byte[] hash = CacheEntryCodec.encode(copy(VALUES.get(2)), TOKEN);
        for (int length = 0; length < hash.length; length++) {
            assertNull(decode(Arrays.copyOf(hash, length)).copy(), "cut to " + length);
        }
    }

    @Test
    void no_byte_changed_breaks_anything() {
        for (ItemValue value : VALUES) {
            byte[] written = CacheEntryCodec.encode(copy(value), TOKEN);
            for (int at = 0; at < written.length; at++) {
                for (int other = 0; other < 256; other++) {
                    byte[] changed = written.clone();
                    changed[at] = (byte) other;
                    assertDoesNotThrow(() -> decode(changed));
                }
            }
        }
    }
}
