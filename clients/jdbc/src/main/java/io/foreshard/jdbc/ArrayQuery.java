package io.foreshard.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Runs one of the data source's own queries that take an array of texts and return a column of texts. */
final class ArrayQuery {

    private ArrayQuery() {}

    /** For an empty array, the server is not asked. */
    static List<String> run(Connection connection, String sql, Collection<String> texts) throws SQLException {
        List<String> column = new ArrayList<>();
        if (texts.isEmpty()) {
            return column;
        }
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            query.setArray(1, connection.createArrayOf("text", texts.toArray(String[]::new)));
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    column.add(rows.getString(1));
                }
            }
        }
        return column;
    }
}
