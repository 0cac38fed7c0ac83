package io.foreshard.spring.boot;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.Namespace;
import org.hibernate.boot.model.relational.Sequence;
import org.hibernate.mapping.Table;
import org.hibernate.tool.schema.spi.SchemaFilter;
import org.hibernate.tool.schema.spi.SchemaFilterProvider;
import org.hibernate.tool.schema.spi.SchemaManagementException;
import org.jspecify.annotations.Nullable;

/**
 * Lets Hibernate's validation of the schema accept the step that {@code tables set-up} has given to a sequence. An entity with an {@code allocationSize} of 1
 * draws a number for each id, which is right at any step. Everything else is validated as usual. Thread-safe.
 */
final class SeparatedSequences implements SchemaFilterProvider, SchemaFilter {

    private static final String HAS_LARGER_STEP =
            "SELECT FROM pg_catalog.pg_sequence WHERE seqrelid = pg_catalog.to_regclass(?) AND seqincrement > 1";

    private final DataSource source;
    private final @Nullable Identifier defaultSchema;

    SeparatedSequences(DataSource source, @Nullable String defaultSchema) {
        this.source = source;
        this.defaultSchema = Identifier.toIdentifier(defaultSchema);
    }

    @Override
    public SchemaFilter getValidateFilter() {
        return this;
    }

    @Override
    public SchemaFilter getCreateFilter() {
        return ALL;
    }

    @Override
    public SchemaFilter getDropFilter() {
        return ALL;
    }

    @Override
    public SchemaFilter getTruncatorFilter() {
        return ALL;
    }

    @Override
    public SchemaFilter getMigrateFilter() {
        return ALL;
    }

    @Override
    public boolean includeNamespace(Namespace namespace) {
        return true;
    }

    @Override
    public boolean includeTable(Table table) {
        return true;
    }

    @Override
    public boolean includeSequence(Sequence sequence) {
        if (sequence.getIncrementSize() != 1) {
            return true;
        }
        Identifier schema = sequence.getName().getSchemaName();
        String name = Stream.of(
                        schema == null ? defaultSchema : schema,
                        sequence.getName().getSequenceName())
                .filter(Objects::nonNull)
                .map(part -> part.isQuoted() ? '"' + part.getText() + '"' : part.getText())
                .collect(Collectors.joining("."));
        try (Connection connection = source.getConnection()) {
            return !connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")
                    || !hasLargerStep(connection, name);
        } catch (SQLException e) {
            throw new SchemaManagementException("the step of sequence " + name + " could not be read", e);
        }
    }

    private static boolean hasLargerStep(Connection connection, String sequence) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(HAS_LARGER_STEP)) {
            query.setString(1, sequence);
            try (ResultSet rows = query.executeQuery()) {
                return rows.next();
            }
        }
    }
}
