package io.foreshard.stack.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LinkChooserTest {

    private final Map<String, String> forwarded = new HashMap<>();
    private final EmbeddedChannel client = new EmbeddedChannel(new LinkChooser(
            List.of(link("others", ""), link("one", "X-Sender: 1"), link("twelve", "X-Sender: 12")),
            (link, bytes) -> forwarded.put(link.spec().name(), new String(bytes, US_ASCII))));

    @Test
    void the_whole_header_selects_the_link_even_if_it_arrives_in_pieces() {
        send("POST / HTTP/1.1\r\nx-sender: 1");
        send("2\r\n\r\nbody");

        assertEquals(Map.of("twelve", "POST / HTTP/1.1\r\nx-sender: 12\r\n\r\nbody"), forwarded);
    }

    @Test
    void a_connection_without_a_sender_cannot_be_used_for_a_second_request() {
        send("GET / HTTP/1.1\r\n\r\n");

        assertEquals(Map.of("others", "GET / HTTP/1.1\r\nConnection: close\r\n\r\n"), forwarded);
    }

    @Test
    void endless_headers_end_the_connection() {
        send("x".repeat(20_000));

        assertFalse(client.isOpen());
    }

    private void send(String text) {
        client.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
    }

    private static Link link(String name, String header) {
        return new Link(new LinkSpec(name, name, "server", 1, 2, 0, header));
    }
}
