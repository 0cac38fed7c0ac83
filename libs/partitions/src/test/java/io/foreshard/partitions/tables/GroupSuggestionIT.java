package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoRegions.A;
import static io.foreshard.partitions.tables.TwoRegions.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.GroupSuggestion.Entry;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupSuggestionIT {

    private static final String TABLES = """
            CREATE TABLE currencies (code text PRIMARY KEY);
            CREATE TABLE plans (id int PRIMARY KEY, currency text REFERENCES currencies);
            CREATE TABLE founders (id int PRIMARY KEY, favourite int);
            CREATE TABLE teams (id int PRIMARY KEY, plan int REFERENCES plans, founder int NOT NULL REFERENCES founders, partner int REFERENCES teams);
            ALTER TABLE founders ADD FOREIGN KEY (favourite) REFERENCES teams;
            CREATE TABLE logos (id int PRIMARY KEY);
            CREATE TABLE boards (id int PRIMARY KEY, team_id int NOT NULL REFERENCES teams, logo int UNIQUE REFERENCES logos, UNIQUE (id, team_id));
            CREATE TABLE "Cards" (board int REFERENCES boards, number int, guest int REFERENCES teams, PRIMARY KEY (board, number));
            CREATE TABLE votes (board int NOT NULL, card int NOT NULL, FOREIGN KEY (board, card) REFERENCES "Cards");
            CREATE TABLE links (source int NOT NULL REFERENCES boards, target int NOT NULL REFERENCES boards);
            CREATE TABLE invoices (payer int NOT NULL REFERENCES teams);
            CREATE TABLE events (team_id int REFERENCES teams, day int) PARTITION BY RANGE (day);
            CREATE TABLE events_0 PARTITION OF events DEFAULT;
            CREATE TABLE settings (team_id int PRIMARY KEY);
            CREATE TABLE schema_versions (version int);
            INSERT INTO founders VALUES (1)""";

    private final TwoRegions regions = new TwoRegions();

    GroupSuggestionIT() throws SQLException {
        regions.reset(false);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.run(id, TABLES);
        }
    }

    @AfterAll
    void stop() throws SQLException {
        regions.close();
    }

    private GroupSuggestion suggest(String root, Optional<String> column) {
        return GroupSuggestion.of(List.of(regions.options(B, "mover"), regions.options(A, "mover")), root, column);
    }

    private static <T> List<T> tables(List<Entry<T>> entries) {
        return entries.stream().map(Entry::table).toList();
    }

    @Test
    void aKeyColumnThatReferencesAnotherTableNamesNoCustomer() throws SQLException {
        regions.run(B, "CREATE TABLE squads (id int PRIMARY KEY, team_id int NOT NULL REFERENCES squads)");
        try {
            assertEquals(
                    List.of("links", "squads"),
                    tables(suggest("teams", Optional.empty()).stay()));
        } finally {
            regions.run(B, "DROP TABLE squads");
        }
    }

    @Test
    void aPairOfATypeAndAnIdHasToBeDecided() throws SQLException {
        regions.run(B, """
                CREATE TABLE texts (record_type text, record_id int); CREATE TABLE likes ("targetType" text, "targetId" int);
                CREATE TABLE remarks (content_type_id int, object_pk text); CREATE TABLE kinds (id int, type text, file_type text)""");
        try {
            List<Entry<String>> stay = suggest("teams", Optional.empty()).stay();
            assertEquals(List.of("likes", "links", "remarks", "texts"), tables(stay));
            assertEquals(
                    List.of(
                            "It seems to reference rows of any table by record_type and record_id. If some belong to customers,"
                                    + " give it the column team_id, and run this command again."),
                    stay.get(3).doubts());
        } finally {
            regions.run(B, "DROP TABLE texts, likes, remarks, kinds");
        }
    }

    @Test
    void everyTableGetsItsPlaceAndWhatIsUncertainIsSaid() throws SQLException {
        regions.asSuperuser(B, "CREATE TABLE foreshard.imports (name text)");
        GroupSuggestion suggestion = suggest("teams", Optional.empty());
        assertEquals("team_id", suggestion.key());
        assertEquals(
                SchemaCase.group("team_id teams(id) boards settings invoices(payer) Cards>boards votes>Cards events")
                        .tables(),
                tables(suggestion.tables()));
        assertEquals(List.of("currencies", "founders", "logos", "plans"), tables(suggestion.shared()));
        assertEquals(List.of("links"), tables(suggestion.stay()));
        assertEquals(
                List.of("founders", "logos"),
                tables(suggestion.shared().stream()
                        .filter(entry -> !entry.doubts().isEmpty())
                        .toList()));
        assertEquals(List.of("foreshard.imports", "schema_versions"), suggestion.unrelated());
        assertEquals(
                Set.of("teams partner", "settings No", "Cards guest", "events team_id"),
                suggestion.tables().stream()
                        .flatMap(entry -> entry.doubts().stream()
                                .map(doubt -> entry.table().name() + " " + doubt.split(" ", 2)[0]))
                        .collect(Collectors.toSet()));
    }

    @Test
    void theSuggestedGroupMovesACustomer() throws SQLException {
        GroupSuggestion found = suggest("public.teams", Optional.of("id"));
        List<String> stay = Stream.concat(tables(found.stay()).stream(), found.unrelated().stream())
                .toList();
        TableGroupConfiguration group = new TableGroupConfiguration(
                TwoRegions.GROUP, found.key(), tables(found.tables()), stay, tables(found.shared()));
        assertEquals(
                List.of(), regions.check(group).stream().filter(Finding::blocks).toList());
        regions.run(A, """
                INSERT INTO currencies VALUES ('EUR'); INSERT INTO plans VALUES (1, 'EUR'); INSERT INTO teams VALUES (1, 1, 1); INSERT INTO boards VALUES (10, 1);
                INSERT INTO "Cards" VALUES (10, 1); INSERT INTO votes VALUES (10, 1); INSERT INTO invoices VALUES (1); INSERT INTO events VALUES (1, 1);
                INSERT INTO settings VALUES (1)""");
        regions.install(group);
        List<String> rows = regions.rows(A);
        Move move = regions.move("1", B);
        assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
        assertEquals(Set.copyOf(rows), Set.copyOf(regions.rows(B)));
    }

    /** Only the second partition has these tables. */
    @Test
    void referencesWithoutForeignKeysAndSharedTablesThatCanPinCustomersAreDoubted() throws SQLException {
        regions.run(A, """
                CREATE SCHEMA stats; CREATE TABLE stats.accounts (id int PRIMARY KEY);
                CREATE TABLE stats.icons (id int PRIMARY KEY, hash text UNIQUE);
                CREATE TABLE stats.themes (id int PRIMARY KEY, account_id int);
                CREATE TABLE stats.contents (id int PRIMARY KEY, account_id int);
                CREATE TABLE stats.web_sites (id int PRIMARY KEY, account_id int NOT NULL REFERENCES stats.accounts, icon int REFERENCES stats.icons,
                    theme int NOT NULL REFERENCES stats.themes, content int NOT NULL UNIQUE REFERENCES stats.contents);
                CREATE TABLE stats.visits ("webSiteId" int); CREATE TABLE stats.goals (web_site_id int, paid int)""");
        try {
            GroupSuggestion found = suggest("stats.accounts", Optional.empty());
            assertEquals(
                    List.of("stats.accounts", "stats.web_sites", "stats.contents"),
                    tables(found.tables()).stream().map(table -> table.name()).toList());
            assertDoubts(
                    found.shared(),
                    "stats.icons.*the same hash under different ids",
                    "stats.themes.*has the column account_id");
            assertDoubts(
                    found.stay(),
                    "stats.goals.*stats.web_sites by web_site_id, but",
                    "stats.visits.*stats.web_sites by webSiteId");
        } finally {
            regions.run(A, "DROP SCHEMA stats CASCADE");
        }
    }

    private static void assertDoubts(List<Entry<String>> entries, String... patterns) {
        assertLinesMatch(
                Stream.of(patterns).map(pattern -> pattern + ".*"),
                entries.stream().map(entry -> entry.table() + entry.doubts()));
    }

    @Test
    void aRootThatCannotBeUsedIsExplained() {
        assertRefused("no table cards in b or a", "cards", Optional.empty());
        assertRefused("no primary key of one column", "Cards", Optional.empty());
        assertRefused("no column name", "teams", Optional.of("name"));
    }

    private void assertRefused(String why, String root, Optional<String> column) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> suggest(root, column))
                .getMessage());
        assertTrue(message.contains(why), message);
    }
}
