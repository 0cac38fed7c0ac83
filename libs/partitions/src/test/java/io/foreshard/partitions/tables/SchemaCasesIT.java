package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Schemas on which a move could lose or change rows. Each either moves exactly or is refused with its cause; {@link SchemaCase} describes the files.
 * {@code -Dforeshard.cases=REGEX} runs only the cases with a match in their names.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SchemaCasesIT {

    private static final Pattern SELECTED = Pattern.compile(System.getProperty("foreshard.cases", ""));

    private final TwoRegions regions = new TwoRegions();

    SchemaCasesIT() throws SQLException {}

    @AfterAll
    void stop() throws SQLException {
        regions.close();
    }

    @TestFactory
    Stream<DynamicNode> aCustomerMovesExactlyOrIsRefused() {
        return Stream.of(
                        "references",
                        "levels",
                        "shared",
                        "sequences",
                        "ranges",
                        "triggers",
                        "tables",
                        "changes",
                        "cooldown",
                        "aside",
                        "meaning",
                        "database")
                .map(topic -> dynamicContainer(topic, cases(topic)));
    }

    /** The row grows after the move, so that the test need not copy it. 54000 is PostgreSQL's code for an exceeded limit. */
    @Test
    @Tag("release")
    void aRowThatCouldNotBeReadAgainIsNotSetAside() throws SQLException {
        new SchemaCase(regions).run("""
                a row above 256 MiB
                --! group owner_id notes
                --! both
                CREATE TABLE notes (owner_id int PRIMARY KEY, body text);
                --! a
                INSERT INTO notes VALUES (1, repeat('x', 1000));
                --! install
                --! commit b
                --! a
                ALTER TABLE notes ALTER body TYPE text USING repeat(body, 270000);
                --! refused a 54000
                SELECT foreshard_tables.set_aside('g', '1', 0);
                --! expect a (270000000,0)
                SELECT (octet_length(body), (SELECT count(*) FROM foreshard_tables.old_batch)) FROM notes;
                """);
    }

    private Stream<DynamicNode> cases(String topic) {
        return Arrays.stream(Scripts.resource("cases/" + topic + ".sql").split("(?m)^--! case "))
                .skip(1)
                .filter(text -> SELECTED.matcher(name(text)).find())
                .map(text -> dynamicTest(name(text), () -> new SchemaCase(regions).run(text)));
    }

    private static String name(String text) {
        return text.substring(0, text.indexOf('\n'));
    }
}
