package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;

/** Questions to the console and to the partitions, each with the answer that the release gave. */
final class StoredAnswers {

    private final List<JsonNode> questions = new ArrayList<>();

    /** Leaves out the answers that hold only until the cooldowns end. */
    StoredAnswers(Fixture fixture, String file) throws IOException {
        ObjectMapper json = new ObjectMapper();
        for (String line : fixture.text(file).lines().toList()) {
            JsonNode question = json.readTree(line);
            if (!question.path("what").asText().contains("(until ")) {
                questions.add(question);
            }
        }
    }

    int size() {
        return questions.size();
    }

    /** The console reads its topics after it has started, so this waits for its answers. */
    void requireAll(ReleasedDeployment deployment, StoredShop shop) throws Exception {
        for (JsonNode question : questions) {
            JsonNode expected = question.path("holds");
            if (question.has("get")) {
                String route = question.path("get").asText();
                deployment.await(
                        () -> question + ", found " + deployment.ask(route),
                        () -> holds(expected, deployment.ask(route)));
            } else {
                String found = query(
                        shop, question.path("in").asText(), question.path("sql").asText());
                assertEquals(expected.asText(), found, question::toString);
            }
        }
    }

    /** Returns what the statements select, the empty text if there is nothing, or the SQLSTATE of their error. Nothing is committed. */
    static String query(StoredShop shop, String partition, String sql) throws SQLException {
        try (Connection connection = shop.connect(partition);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            try {
                boolean selects = statement.execute(sql);
                while (!selects && statement.getUpdateCount() >= 0) {
                    selects = statement.getMoreResults();
                }
                if (!selects) {
                    return "";
                }
                try (ResultSet result = statement.getResultSet()) {
                    return text(result);
                }
            } catch (SQLException refused) {
                return String.valueOf(refused.getSQLState());
            } finally {
                connection.rollback();
            }
        }
    }

    /** The answers were saved as psql prints them, with a line for each row and bars between the columns. */
    static String text(ResultSet result) throws SQLException {
        StringJoiner rows = new StringJoiner("\n");
        while (result.next()) {
            StringJoiner row = new StringJoiner("|");
            for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                row.add(Objects.toString(result.getString(column), ""));
            }
            rows.add(row.toString());
        }
        return rows.toString();
    }

    /** A later release may add fields to an object, and objects to a list. */
    private static boolean holds(JsonNode expected, JsonNode found) {
        if (expected.isObject()) {
            return expected.properties().stream()
                    .allMatch(field -> holds(field.getValue(), found.path(field.getKey())));
        }
        if (expected.path(0).isObject()) {
            return expected.valueStream().allMatch(each -> found.valueStream().anyMatch(other -> holds(each, other)));
        }
        return expected.equals(found);
    }
}
