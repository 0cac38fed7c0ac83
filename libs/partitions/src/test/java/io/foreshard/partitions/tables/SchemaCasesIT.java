package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.foreshard.core.PartitionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Schemas on which a move could lose or change rows. Each either moves exactly or is refused with its cause; {@link SchemaCase} describes the files. The databases have
 * operators, casts and settings that Foreshard's SQL must not depend on.
 * {@code -Dforeshard.cases=REGEX} runs only the cases with a match in their names.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SchemaCasesIT {

    private static final Pattern SELECTED = Pattern.compile(System.getProperty("foreshard.cases", ""));

    /** Each makes some ordinary SQL ambiguous. */
    private static final String UNUSUAL_OPERATORS = """
            CREATE SCHEMA extras; GRANT USAGE ON SCHEMA extras TO PUBLIC; CREATE EXTENSION intarray SCHEMA extras;
            ALTER DATABASE foreshard SET search_path = "$user", public, extras;
            CREATE CAST (smallint AS text) WITH INOUT AS IMPLICIT; CREATE CAST (integer AS text) WITH INOUT AS IMPLICIT;
            CREATE CAST (bigint AS text) WITH INOUT AS IMPLICIT; CREATE CAST (numeric AS text) WITH INOUT AS IMPLICIT;
            CREATE CAST (oid AS text) WITH INOUT AS IMPLICIT; CREATE CAST (regclass AS text) WITH INOUT AS IMPLICIT;
            CREATE CAST (uuid AS text) WITH INOUT AS IMPLICIT; CREATE CAST (timestamptz AS text) WITH INOUT AS IMPLICIT""";

    private static final String UNUSUAL_SETTINGS = """
            ALTER DATABASE foreshard SET standard_conforming_strings = off; ALTER DATABASE foreshard SET quote_all_identifiers = on;
            ALTER DATABASE foreshard SET array_nulls = off; ALTER DATABASE foreshard SET transform_null_equals = on""";

    private final TwoRegions regions = new TwoRegions();

    SchemaCasesIT() throws SQLException {
        for (PartitionId id : TwoRegions.BOTH) {
            var _ = regions.asSuperuser(id, UNUSUAL_OPERATORS);
        }
        var _ = regions.asSuperuser(TwoRegions.B, UNUSUAL_SETTINGS);
    }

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
                        "copies",
                        "sequences",
                        "ranges",
                        "triggers",
                        "tables",
                        "changes",
                        "cooldown",
                        "aside",
                        "meaning",
                        "equality",
                        "rules",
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

    /** Neither writer could see a mark by looking for it. */
    @Test
    void aWriteToASharedRowCannotOverlapWithTheMoveThatCopiesIt() throws SQLException {
        new SchemaCase(regions).run("""
                a user
                --! group tenant_id members +users
                --! both
                CREATE TABLE users (id int PRIMARY KEY, password text); CREATE TABLE members (tenant_id int PRIMARY KEY, user_id int REFERENCES users);
                --! a
                INSERT INTO users VALUES (7, 'stolen'); INSERT INTO members VALUES (1, 7);
                --! install
                """);
        try (Connection writer = regions.connect(TwoRegions.A, "app")) {
            TwoRegions.lastValue(writer, "BEGIN; UPDATE users SET password = 'new'");
            Move early = regions.move("1", TwoRegions.B);
            assertTrue(early.commit().isPresent());
            TwoRegions.lastValue(writer, "COMMIT");
            var _ = early.abort();

            TwoRegions.lastValue(writer, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
            assertEquals(Optional.empty(), regions.move("1", TwoRegions.B).commit());
            SQLException late = assertThrows(
                    SQLException.class, () -> TwoRegions.lastValue(writer, "UPDATE users SET password = 'late'"));
            assertEquals("40001", late.getSQLState());
        }
        assertEquals("new", regions.run(TwoRegions.B, "SELECT password FROM users"));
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
