package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The values in the region's Redis. A head of {@value #HEAD} characters that the scripts understand: format {@code 1}, kind
 * ({@code C} a copy, {@code L} a marker of fills under way), token (16), epoch (16), version (16) and the time it was read at (16), numbers in
 * hexadecimal. Behind the head of a copy, big endian: time until which it is kept (8), expiry (8), type (1: 0 absent, 1
 * string, 2 hash, 3 list, 4 set, 5 sorted set), length of the home's name (2) and the name, then the string to the end, or the number of elements (4) and each
 * element's name and value, with their lengths (4) before them. Another format gets another first character and is
 * overwritten. Immutable; thread-safe.
 */
final class CacheEntryCodec {

    static final int HEAD = 66;
    static final int TOKEN = 16;

    private static final List<ItemValue.Type> TYPES = List.of(
            ItemValue.Type.STRING, ItemValue.Type.HASH, ItemValue.Type.LIST, ItemValue.Type.SET, ItemValue.Type.ZSET);
    private static final int TOKEN_AT = 2;
    private static final int EPOCH_AT = 18;
    private static final int FIXED = 8 + 8 + 1 + 2;
    private static final int MAX_PARTITIONS = 10_000;
    /** One in each of eight bytes. */
    private static final long EACH = 0x0101_0101_0101_0101L;

    private static final HexFormat HEX = HexFormat.of();

    private final BiFunction<PartitionId, Key, Watermark> watermarks;
    private final Map<String, PartitionId> partitions = new ConcurrentHashMap<>();

    /** @param watermarks the one that covers an item at a home */
    CacheEntryCodec(BiFunction<PartitionId, Key, Watermark> watermarks) {
        this.watermarks = watermarks;
    }

    /** The state as the scripts compare it. */
    static byte[] itemVersion(ItemVersion itemVersion) {
        return (HEX.toHexDigits(itemVersion.epoch()) + HEX.toHexDigits(itemVersion.version())).getBytes(US_ASCII);
    }

    /** @param token of {@value #TOKEN} characters */
    static byte[] encode(ItemCopy copy, Bytes token) {
        byte[] home = copy.home().partition().name().getBytes(UTF_8);
        ItemValue value = copy.value();
        ByteBuffer out = ByteBuffer.allocate(HEAD + FIXED + home.length + valueBytes(value));
        out.put((byte) '1').put((byte) 'C').put(token.array(), 0, TOKEN).put(itemVersion(copy.itemVersion()));
        out.put(HEX.toHexDigits(copy.asOfMillis()).getBytes(US_ASCII));
        out.putLong(copy.keptUntilMillis()).putLong(copy.expiresAtMillis());
        out.put((byte) (value == null ? 0 : 1 + TYPES.indexOf(value.type())));
        out.putShort((short) home.length).put(home);
        if (value instanceof ItemValue.StringValue string) {
            out.put(string.bytes().array());
        } else if (value instanceof ItemValue.CollectionValue collection) {
            out.putInt(collection.elements().size());
            for (Element element : collection.elements()) {
                out.putInt(element.name().length()).put(element.name().array());
                out.putInt(element.value().length()).put(element.value().array());
            }
        }
        return out.array();
    }

    private static int valueBytes(@Nullable ItemValue value) {
        long bytes = value == null ? 0 : value.size();
        int framing = value instanceof ItemValue.CollectionValue collection
                ? 4 + 8 * collection.elements().size()
                : 0;
        return Math.toIntExact(bytes + framing);
    }

    Found decode(Key key, byte[] value) {
        return decode(key, Unpooled.wrappedBuffer(value), 0, value.length);
    }

    /** Decodes these bytes of the buffer; nothing, and no token, if they are in another format. */
    Found decode(Key key, ByteBuf in, int from, int length) {
        if (length < HEAD || in.getByte(from) != '1') {
            return Found.NOTHING;
        }
        Bytes token = Bytes.wrap(ByteBufUtil.getBytes(in, from + TOKEN_AT, TOKEN));
        if (in.getByte(from + 1) != 'C') {
            return new Found(null, token);
        }
        try {
            return new Found(copy(key, in, from, length), token);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            return new Found(null, token); // damaged; the next fill replaces it
        }
    }

    /** Copies the string out of the buffer once, and nothing else that is long. */
    private ItemCopy copy(Key key, ByteBuf in, int from, int length) {
        int fixed = from + HEAD;
        int nameBytes = length < HEAD + FIXED ? -1 : in.getShort(fixed + FIXED - 2);
        int valueAt = HEAD + FIXED + nameBytes;
        if (nameBytes < 0 || valueAt > length) {
            throw new IndexOutOfBoundsException();
        }
        PartitionId partition = partition(in.toString(fixed + FIXED, nameBytes, UTF_8));
        return new ItemCopy(
                key,
                value(in.getByte(fixed + 16), in, from + valueAt, length - valueAt),
                new Home(partition, number(in, from + EPOCH_AT)),
                number(in, from + EPOCH_AT + 16),
                in.getLong(fixed + 8),
                number(in, from + EPOCH_AT + 32),
                watermarks.apply(partition, key),
                in.getLong(fixed),
                ItemCopy.Origin.REQUESTED,
                0);
    }

    /** Checks each name once. */
    private PartitionId partition(String name) {
        PartitionId known = partitions.get(name);
        if (known != null) {
            return known;
        }
        return partitions.size() < MAX_PARTITIONS
                ? partitions.computeIfAbsent(name, PartitionId::new)
                : new PartitionId(name);
    }

    /** Sixteen hexadecimal digits. */
    private static long number(ByteBuf value, int at) {
        return eightDigits(value.getLong(at)) << 32 | eightDigits(value.getLong(at + 8));
    }

    /** All eight at once, a byte each: three such numbers stand before every value. */
    private static long eightDigits(long text) {
        long digits = (text & 0x0f * EACH) + 9 * ((text >>> 6) & EACH);
        if (digits + 0x30 * EACH + 39 * ((digits + 6 * EACH) >>> 4 & EACH) != text) {
            throw new IllegalArgumentException("no lower-case hexadecimal number");
        }
        long bytes = (digits | digits >>> 4) & 0x00ff_00ff_00ff_00ffL;
        long pairs = (bytes | bytes >>> 8) & 0x0000_ffff_0000_ffffL;
        return (pairs | pairs >>> 16) & 0xffff_ffffL;
    }

    private static @Nullable ItemValue value(byte type, ByteBuf in, int from, int length) {
        return switch (type) {
            case 0 -> null;
            case 1 -> new ItemValue.StringValue(Bytes.wrap(ByteBufUtil.getBytes(in, from, length)));
            case 2, 3, 4, 5 -> new ItemValue.CollectionValue(TYPES.get(type - 1), elements(in.slice(from, length)));
            default -> throw new IllegalArgumentException("type " + type);
        };
    }

    private static Elements elements(ByteBuf in) {
        int count = in.readInt();
        Elements.Builder fields = new Elements.Builder();
        for (int i = 0; i < count; i++) {
            byte[] name = readWithLength(in);
            fields.add(name, readWithLength(in));
        }
        return fields.build();
    }

    private static byte[] readWithLength(ByteBuf in) {
        return ByteBufUtil.getBytes(in.readSlice(in.readInt()));
    }
}
