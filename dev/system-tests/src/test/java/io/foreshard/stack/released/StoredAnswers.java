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

/** Questions to the console and to the partitions, each with the answer that the release gave. */
final class StoredAnswers {

    private final List<JsonNode> questions = new ArrayList<>();

    /** Leaves out the answers that hold only until the cooldowns end. */
    StoredAnswers(Fixture fixture) throws IOException {
        ObjectMapper json = new ObjectMapper();
        for (String line : fixture.text("answers.jsonl").lines().toList()) {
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

    /** Returns the value that a statement selects, the empty text if there is none, or the SQLSTATE of its error. Nothing is committed. */
    static String query(StoredShop shop, String partition, String sql) throws SQLException {
        try (Connection connection = shop.connect(partition);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            try {
                if (!statement.execute(sql)) {
                    return "";
                }
                try (ResultSet result = statement.getResultSet()) {
                    return result.next() ? Objects.toString(result.getString(1), "") : "";
                }
            } catch (SQLException refused) {
                return String.valueOf(refused.getSQLState());
            } finally {
                connection.rollback();
            }
        }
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
