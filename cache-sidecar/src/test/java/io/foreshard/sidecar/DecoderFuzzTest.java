package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ResourceLeakDetector;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever bytes come, in whatever pieces: the replies are those of the same bytes in one piece, a closed connection got the reason first,
 * and no buffer is left behind. {@code -Dforeshard.test.inputs=5000000} for the long version.
 */
class DecoderFuzzTest {

    private static final int INPUTS = Integer.getInteger("foreshard.test.inputs", 20_000);

    /** One in so many is watched by Netty's own leak detector, which costs fifty times as much as the accounts of the allocator. */
    private static final int WATCHED = 100;

    private static final List<String> REQUESTS = List.of(
            "*1\r\n$4\r\nPING\r\n",
            "*2\r\n$4\r\nECHO\r\n$5\r\nhello\r\n",
            "*2\r\n$4\r\nECHO\r\n$0\r\n\r\n",
            "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
            "*2\r\n$3\r\nGET\r\n$12\r\nkkkkkkkkkkkk\r\n",
            "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\na\r\n\r\n",
            "*5\r\n$4\r\nMSET\r\n$1\r\nk\r\n$1\r\nv\r\n$1\r\nk\r\n$1\r\nv\r\n",
            "*2\r\n$5\r\nHELLO\r\n$1\r\n4\r\n",
            "*1\r\n$5\r\nMULTI\r\n",
            "*1\r\n$4\r\nEXEC\r\n",
            "*1\r\n$4\r\nQUIT\r\n",
            "*0\r\n",
            "PING\r\n",
            "ECHO \"a \\x41\" \r\n",
            "\r\n");

    private static final List<String> HOSTILE = List.of(
            "*",
            "$",
            "*-1\r\n",
            "$-1\r\n",
            "*1000000000\r\n",
            "*99999999999999999999\r\n",
            "*1\r\n$8388609\r\n",
            "*1\r\n$2147483648\r\n",
            "*2\r\n$3\r\nGET\r\n$999\r\n",
            "*2\r\n$3\r\nGET\r\n$0\r\n\r\n",
            "*1\r\n*1\r\n",
            "\"",
            "'",
            "\n",
            "\r",
            "\u0000",
            "*1\r\n$1\r\n",
            "$4\r\nPING\r\n",
            "*1024\r\n",
            "*1\r\n$-0\r\n",
            "*01\r\n");

    private static final AtomicInteger LEAKS = new AtomicInteger();
    private static ResourceLeakDetector.Level before;
    private static ModelSidecar sidecar;

    @BeforeAll
    static void start() {
        before = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        ByteBufUtil.setLeakListener((type, records) -> LEAKS.incrementAndGet());
        sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1));
        sidecar.acceptsKeys.set(false); // so that every command is answered immediately
    }

    @AfterAll
    static void stop() {
        sidecar.close();
        ByteBufUtil.setLeakListener(null);
        ResourceLeakDetector.setLevel(before);
    }

    @Test
    @Tag("random")
    void any_bytes_in_any_pieces_are_answered_alike_and_leave_nothing_behind() {
        long seed = Long.getLong("foreshard.test.seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < INPUTS; i++) {
            String input = input(random);
            String what = "seed " + seed + ", input " + i + ": " + show(input);
            boolean watched = i % WATCHED == 0;
            String whole = replies(input, input.length(), random, watched);
            assertEquals(whole, replies(input, 1 + random.nextInt(12), random, watched), what);
        }
        assertEquals(0, LEAKS.get(), "leaks found by the detector");
    }

    private static String input(Random random) {
        StringBuilder input = new StringBuilder();
        for (int parts = 1 + random.nextInt(5); parts > 0; parts--) {
            List<String> from = random.nextInt(8) == 0 ? HOSTILE : REQUESTS;
            input.append(from.get(random.nextInt(from.size())));
        }
        for (int changes = random.nextInt(4); changes > 0 && input.length() > 0; changes--) {
            mutate(input, random);
        }
        return input.toString();
    }

    private static void mutate(StringBuilder input, Random random) {
        int at = random.nextInt(input.length());
        char other = (char) random.nextInt(256);
        switch (random.nextInt(4)) {
            case 0 -> input.setCharAt(at, other);
            case 1 -> input.insert(at, other);
            case 2 -> input.deleteCharAt(at);
            default -> input.setCharAt(at, "0123456789*$\r\n-".charAt(random.nextInt(15)));
        }
    }

    /** @param most bytes that arrive together */
    private static String replies(String input, int most, Random random, boolean watched) {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, !watched);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setAllocator(allocator);
        sidecar.listeners.server().serve(channel);
        int at = 0;
        while (at < input.length() && channel.isOpen()) {
            int end = Math.min(input.length(), at + 1 + random.nextInt(most));
            ByteBuf piece = allocator.directBuffer(end - at);
            piece.writeBytes(input.substring(at, end).getBytes(ISO_8859_1));
            channel.writeInbound(piece);
            at = end;
        }
        StringBuilder replies = new StringBuilder();
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            replies.append(out.toString(ISO_8859_1));
            out.release();
        }
        boolean closed = !channel.isOpen();
        assertTrue(!closed || wasToldWhy(replies.toString()), () -> show(input) + " -> closed after " + replies);
        channel.finishAndReleaseAll();
        long left = allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
        assertEquals(0, left, () -> show(input) + ": bytes left behind");
        return (closed ? "closed " : "open ") + replies.toString().replaceAll("id\r\n:\\d+", "id");
    }

    private static String show(String input) {
        return input.replace("\r", "\\r").replace("\n", "\\n");
    }

    private static boolean wasToldWhy(String replies) {
        String last = replies.substring(replies.lastIndexOf("\r\n", replies.length() - 3) + 1)
                .strip();
        return last.startsWith("-ERR Protocol error") || last.equals("+OK");
    }
}
