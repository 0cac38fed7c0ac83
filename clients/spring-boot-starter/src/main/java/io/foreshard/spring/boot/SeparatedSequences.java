package io.foreshard.spring.boot;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.Namespace;
import org.hibernate.boot.model.relational.Sequence;
import org.hibernate.mapping.Table;
import org.hibernate.tool.schema.spi.SchemaFilter;
import org.hibernate.tool.schema.spi.SchemaFilterProvider;
import org.jspecify.annotations.Nullable;

/**
 * Lets Hibernate's validation of the schema accept the step that {@code tables set-up} has given to a sequence. An entity with an {@code allocationSize} of 1
 * draws a number for each id, which is right at any step. Everything else is validated as usual. Immutable.
 */
final class SeparatedSequences implements SchemaFilterProvider, SchemaFilter {

    /** It returns each name with its schema, and also without it if the search path finds the sequence. */
    private static final String WITH_LARGER_STEP = """
            SELECT name FROM pg_catalog.pg_sequence s JOIN pg_catalog.pg_class c ON c.oid = s.seqrelid JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace,
                unnest(ARRAY[n.nspname || '.' || c.relname, CASE WHEN pg_catalog.pg_table_is_visible(c.oid) THEN c.relname::text END]) name
            WHERE s.seqincrement > 1 AND name IS NOT NULL""";

    private final Set<String> withLargerStep;
    private final @Nullable Identifier defaultSchema;

    private SeparatedSequences(Set<String> withLargerStep, @Nullable String defaultSchema) {
        this.withLargerStep = Set.copyOf(withLargerStep);
        this.defaultSchema = Identifier.toIdentifier(defaultSchema);
    }

    /** Reads the steps. This has to precede the validation, during which Hibernate may hold the only connection of a pool. */
    static SeparatedSequences read(DataSource source, @Nullable String defaultSchema) throws SQLException {
        Set<String> names = new HashSet<>();
        try (Connection connection = source.getConnection()) {
            if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
                try (PreparedStatement query = connection.prepareStatement(WITH_LARGER_STEP);
                        ResultSet rows = query.executeQuery()) {
                    while (rows.next()) {
                        names.add(rows.getString(1));
                    }
                }
            }
        }
        return new SeparatedSequences(names, defaultSchema);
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
                .map(Identifier::getCanonicalName)
                .collect(Collectors.joining("."));
        return !withLargerStep.contains(name);
    }
}
