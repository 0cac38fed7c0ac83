package io.foreshard.partitions.tables;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.Sequence.IdColumn;
import io.foreshard.partitions.tables.SequenceRelation.BlockUse;
import io.foreshard.partitions.tables.SequenceRelation.Parting;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/** Reads the sequences of a group, and applies the rule to them. The fence need not be installed. */
final class SequenceQueries {

    private static final ObjectMapper JSON = new ObjectMapper();

    private SequenceQueries() {}

    /** Returns the sequences by name. {@link GroupSettings} describes the settings. */
    static Map<String, Sequence> read(Connection connection, PartitionId partition, String settings)
            throws SQLException {
        ListMultimap<String, IdColumn> columns = columns(connection, settings);
        List<Sequence> sequences =
                Statements.list(connection, Scripts.queryOnCounters("sequence-definitions.sql", settings), row -> {
                    ObjectNode facts = parse(row.getString("definition"));
                    facts.setAll(parse(Statements.text(connection, row.getString("position_query"))
                            .orElseThrow()));
                    return new Sequence(partition, row.getString("name"), facts, columns.get(row.getString("name")));
                });
        return Maps.uniqueIndex(sequences, Sequence::name);
    }

    private static ListMultimap<String, IdColumn> columns(Connection connection, String settings) throws SQLException {
        return ImmutableListMultimap.copyOf(Statements.<Map.Entry<String, IdColumn>>list(
                connection,
                Scripts.queryOnCounters("sequence-columns.sql", settings),
                row -> Map.entry(
                        row.getString(1),
                        new IdColumn(
                                row.getString(2),
                                row.getString(3),
                                row.getLong(4),
                                row.getBoolean(5),
                                row.getBoolean(6),
                                row.getBoolean(7)))));
    }

    /** Returns a relation for each sequence here and its counterpart there. All of them have to be readable. */
    static List<SequenceRelation> relate(Connection connection, Map<String, Sequence> here, Map<String, Sequence> there)
            throws SQLException {
        ObjectNode both = JSON.createObjectNode();
        both.putObject("here").setAll(Maps.transformValues(here, Sequence::facts));
        both.putObject("there").setAll(Maps.transformValues(there, Sequence::facts));
        return Statements.list(
                connection,
                Scripts.query("sequence-rule.sql", both.toString()),
                row -> relation(
                        row,
                        Objects.requireNonNull(here.get(row.getString("name"))),
                        Objects.requireNonNull(there.get(row.getString("partner")))));
    }

    private static SequenceRelation relation(ResultSet row, Sequence here, Sequence there) throws SQLException {
        return new SequenceRelation(
                here,
                there,
                Parting.valueOf(row.getString("verdict")),
                BlockUse.valueOf(row.getString("block_use")),
                row.getBoolean("is_copy"),
                row.getBoolean("follows"),
                row.getObject("boundary") == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(here.signed(row.getLong("boundary"))));
    }

    private static ObjectNode parse(String json) throws SQLException {
        try {
            return JSON.readValue(json, ObjectNode.class);
        } catch (JsonProcessingException e) {
            throw new SQLException("the description of a sequence is no JSON object: " + json, e);
        }
    }
}
