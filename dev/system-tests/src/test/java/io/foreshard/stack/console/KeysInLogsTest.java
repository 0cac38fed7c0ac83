package io.foreshard.stack.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.xml.XmlConfiguration;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The shipped layouts of the executor and the sidecar hide keys that may be secrets, in every message and every exception. */
class KeysInLogsTest {

    private static final List<String> FILES = List.of("log4j2-executor.xml", "log4j2-sidecar.xml");
    private static final String LOGGER = "Logger";

    /** Returns what the file's layout writes after the logger's name. */
    private static String written(String file, String message, @Nullable Throwable failure) {
        try (LoggerContext context = new LoggerContext(file)) {
            var source = ConfigurationSource.fromResource(file, KeysInLogsTest.class.getClassLoader());
            var configuration = new XmlConfiguration(context, Objects.requireNonNull(source));
            configuration.initialize();
            Appender console = configuration.getAppender("console");
            var event = Log4jLogEvent.newBuilder()
                    .setLoggerName(LOGGER)
                    .setLevel(Level.INFO)
                    .setMessage(new SimpleMessage(message))
                    .setThrown(failure)
                    .build();
            String line = new String(console.getLayout().toByteArray(event), UTF_8);
            return line.substring(line.indexOf(LOGGER + " ") + LOGGER.length()).strip();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            move of a81f:#key#0#sess:a81f#8f3a2c30: DONE         | move of ***:#key#***: DONE
            move of 42:#key#3#code for 42#0123abcd in COPYING    | move of ***:#key#*** in COPYING
            key 'a81f:#key#0#sess:a8…                            | key ***:#key#***
            move of sess:Zk3-Qw9_tLp0Xy7vB2nM: DONE              | move of sess:Zk3-***: DONE
            move of user:42:reset:0123456789abcdef waits         | move of user:42:reset:0123*** waits
            move of 550e8400-e29b-41d4-a716-446655440000:cart    | move of 550e***:cart
            etcd key /foreshard/m/7/Zk3Qw9tLp0Xy7vB2nM:cart      | etcd key /foreshard/m/7/Zk3Q***:cart
            items of customer Zk3Qw9tLp0Xy7vB2nM are in eu-1     | items of customer Zk3Q*** are in eu-1
            move of sess:ab/Zk3Qw9tL/p0Xy7vB2nM waits            | move of sess:ab/Z*** waits
            move of sess:5f2b.Zk3Qw9tLp0Xy7vB2nM waits           | move of sess:5f2b*** waits
            move of Zk3Qw9tLp0Xy7vB2nM:42 waits                  | move of Zk3Q***:42 waits
            move of Zk3Qw9tLp0Xy7vB2nM:2024-report waits         | move of Zk3Q***:2024-report waits
            of customer %3A1%3Adjango.contrib.sessions.cachek7w2 | of customer %3A1***
            move of sess:{0123456789abcdef0123}: DONE            | move of sess:{0123***}: DONE
            move of {0123456789abcdef0123}:cart waits            | move of {0123***}:cart waits
            "move of anna:token|0123456789abcdef0123 waits"      | "move of anna:token|0123*** waits"
            move of anna:reset#0123456789abcdef0123 waits        | move of anna:reset#0123*** waits
            customer 'Zk3Qw9tLp0Xy7vB2nM' has got 1000 keys      | customer 'Zk3Q***' has got 1000 keys
            """)
    void an_encoded_key_and_a_long_id_are_hidden(String message, String expected) {
        FILES.forEach(file -> assertEquals(expected, written(file, message, null), file));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "migration 550e8400-e29b-41d4-a716-446655440000 of anna:wishlist: FROZEN -> COMMITTED",
                "migration 550e8400-e29b-41d4-a716-446655440000: new items of customer anna are created in eu-west-1",
                "Kafka at kafka-bootstrap-eu-west:9092 does not answer",
                "jdbc:postgresql://postgres-primary-eu-west:5432/foreshard_production refuses the login",
                "see docs/guides/redis-clients.md#frameworks",
                "see docs/operations/upgrade-notes.md#files-that-you-have-copied",
                "items by partition: {ap-northeast-primary=3}"
            })
    void short_names_and_the_ids_of_migrations_and_the_addresses_of_servers_stay(String message) {
        FILES.forEach(file -> assertEquals(message, written(file, message, null), file));
    }

    @Test
    void an_exception_is_treated_like_a_message() {
        var failure =
                new IllegalStateException(new IllegalStateException("the lock of a81f:#key#0#sess:a81f#8f3a2c30"));
        for (String file : FILES) {
            String text = written(file, "a task has failed", failure);

            assertFalse(text.contains("a81f"), text);
            assertTrue(text.contains(getClass().getName() + ".an_exception_is_treated_like_a_message("), text);
        }
    }
}
