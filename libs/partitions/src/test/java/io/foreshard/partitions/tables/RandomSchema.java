package io.foreshard.partitions.tables;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates tables with rows, and later writes and schema changes, as SQL. Every table has an {@code id} that is unique over all tables, and that is
 * congruent to its first customer modulo ten; references mostly stay within that customer.
 */
final class RandomSchema {

    static final int CUSTOMERS = 3;

    private static final List<String> ACTIONS = List.of("NO ACTION", "RESTRICT", "CASCADE", "SET NULL", "SET DEFAULT");
    private static final List<String> KEY_TYPES = List.of("integer", "bigint", "text", "slug");

    private static final String COMMON = """
            CREATE DOMAIN slug AS varchar(9) CHECK (VALUE <> '');
            CREATE TABLE shared (id int PRIMARY KEY); INSERT INTO shared VALUES (1), (2);
            CREATE TABLE audit (what text);
            CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.v := NEW.v + 1; RETURN NEW; END $$;
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
                BEGIN INSERT INTO public.audit VALUES (TG_OP || TG_TABLE_NAME); RETURN NULL; END $$;
            CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN UPDATE t0 SET v = v + 1 WHERE id % 10 = NEW.id % 10 AND owner::text = (NEW.id % 10)::text; RETURN NULL; END $$;
            """;

    private static final List<String> DRIFTS = List.of(
            "ALTER TABLE %s ADD CHECK (v >= 0)",
            "CREATE UNIQUE INDEX ON %s (id, v)",
            "ALTER TABLE %s ALTER v SET DEFAULT 1",
            "ALTER TABLE %s ALTER v DROP NOT NULL",
            "CREATE POLICY drift ON %s USING (v >= 0)",
            "CREATE TRIGGER drift BEFORE UPDATE ON %s FOR EACH ROW EXECUTE FUNCTION stamp()");

    /** The type of a table's column {@code code}, that of the references to it, and the blanks with which those are written. */
    private record Link(String codeType, String referenceType, String padding) {}

    /** For the last, {@code =} does not find what the foreign key finds. */
    private static final List<Link> LINKS = List.of(
            new Link("numeric", "smallint", ""),
            new Link("bigint", "int", ""),
            new Link("varchar(9)", "text", ""),
            new Link("char(9)", "varchar(9)", " "),
            new Link("text", "char(9)", " "),
            new Link("char(9)", "text", " "));

    /**
     * @param parent negative for a table that holds the customer
     * @param link how the tables that belong to a customer through this one reference it, unless that is by {@code id}
     */
    private record Table(int number, int parent, boolean partitioned, Optional<Link> link) {
        String name() {
            return "t" + number;
        }
    }

    private record Reference(Table from, String column, Table to) {}

    private final Random random;
    private final boolean privileged;
    private final List<Table> tables = new ArrayList<>();
    private final List<Reference> references = new ArrayList<>();
    private final StringBuilder definition = new StringBuilder(COMMON);
    private int names;
    private int ids = 100;

    RandomSchema(Random random) {
        this.random = random;
        this.privileged = random.nextBoolean();
        String keyType = oneOf(KEY_TYPES);
        IntStream.range(0, 2 + random.nextInt(4)).forEach(number -> addTable(number, keyType));
        IntStream.range(0, 1 + random.nextInt(5)).forEach(number -> addReference());
    }

    boolean isPrivileged() {
        return privileged;
    }

    private void addTable(int number, String keyType) {
        int parent = number > 0 && chance(40) ? oneOf(tables).number() : -1;
        boolean partitioned = parent < 0 && chance(25);
        Table table = new Table(
                number, parent, partitioned, !partitioned && chance(60) ? Optional.of(oneOf(LINKS)) : Optional.empty());
        tables.add(table);
        String owner = table.parent() < 0
                ? "owner " + keyType + ", UNIQUE (owner, id)"
                : "parent " + referenceTo(tables.get(parent)) + " ON DELETE " + oneOf(List.of("NO ACTION", "CASCADE"))
                        + ", UNIQUE (parent, id)";
        definition.append("CREATE TABLE %s (id int %s, v int NOT NULL DEFAULT 0, s int REFERENCES shared, %s) %s;\n"
                .formatted(
                        table.name(),
                        chance(85) ? "PRIMARY KEY" : "NOT NULL UNIQUE",
                        table.link()
                                        .map(link -> "code " + link.codeType() + " UNIQUE, ")
                                        .orElse("code int, ")
                                + owner,
                        table.partitioned() ? "PARTITION BY HASH (id)" : ""));
        for (int part = 0; table.partitioned() && part < 2; part++) {
            definition.append("CREATE TABLE %1$s_%2$s PARTITION OF %1$s FOR VALUES WITH (MODULUS 2, REMAINDER %2$s);\n"
                    .formatted(table.name(), part));
        }
    }

    private static String referenceTo(Table parent) {
        return parent.link()
                .map(link -> link.referenceType() + " REFERENCES " + parent.name() + " (code)")
                .orElse("int REFERENCES " + parent.name() + " (id)");
    }

    /** An expression for a reference to the customer's first or last row in the table's parent. */
    private String parentOf(Table table, String extreme, int customer) {
        String padding = tables.get(table.parent()).link().map(Link::padding).orElse("");
        return "(SELECT %s(id) FROM t%s WHERE id %% 10 = %s)".formatted(extreme, table.parent(), customer)
                + (padding.isEmpty() ? "" : " || '" + padding + "'");
    }

    /** Between any two tables, so there are cycles and self references. */
    private void addReference() {
        Reference reference = new Reference(oneOf(tables), "r" + ++names, oneOf(tables));
        if (reference.from().parent() == reference.to().number()) {
            addReference(); // a table has exactly one foreign key to the table through which it belongs to a customer
            return;
        }
        references.add(reference);
        boolean paired = reference.from().parent() < 0 && reference.to().parent() < 0 && chance(20);
        definition.append("ALTER TABLE %s ADD %s int, ADD FOREIGN KEY (%s) REFERENCES %s (%s) ON DELETE %s %s;\n"
                .formatted(
                        reference.from().name(),
                        reference.column(),
                        (paired ? "owner, " : "") + reference.column(),
                        reference.to().name(),
                        paired ? "owner, id" : "id",
                        oneOf(paired ? ACTIONS.subList(0, 3) : ACTIONS),
                        chance(30) ? "DEFERRABLE" : ""));
    }

    String definition() {
        return definition.toString();
    }

    TableGroupConfiguration group() {
        return new TableGroupConfiguration(
                TwoRegions.GROUP,
                "owner",
                tables.stream()
                        .map(table ->
                                new GroupedTable(table.name(), null, table.parent() < 0 ? null : "t" + table.parent()))
                        .toList(),
                List.of("shared", "audit"),
                List.of());
    }

    /** A query for the ids of a customer's rows. It compares references as numbers, so it depends on no foreign key's operator. */
    String idsOf(int customer) {
        return tables.stream()
                .map(table -> idsOf(table, customer))
                .collect(Collectors.joining(" UNION ", "SELECT array_agg(id ORDER BY id) FROM (", ") r"));
    }

    private String idsOf(Table table, int customer) {
        return "SELECT id FROM " + table.name()
                + (table.parent() < 0
                        ? " WHERE owner::text = '" + customer + "'"
                        : " WHERE parent::text::numeric IN (" + idsOf(tables.get(table.parent()), customer) + ")");
    }

    /** A rule that all rows meet, for one partition alone. */
    String drift() {
        return oneOf(DRIFTS).replace("%s", oneOf(tables).name());
    }

    String rows() {
        StringBuilder sql = new StringBuilder();
        for (int customer = 1; customer <= CUSTOMERS; customer++) {
            for (Table table : tables) {
                for (int row = random.nextInt(3); row >= 0; row--) {
                    sql.append(insert(table, customer));
                }
            }
            for (Reference reference : references) {
                sql.append(refer(reference, customer, customer));
            }
        }
        return sql.toString();
    }

    /** Triggers and policies, which a privileged role can move past. */
    String behaviour() {
        StringBuilder sql = new StringBuilder();
        for (int i = privileged ? random.nextInt(4) : 0; i > 0; i--) {
            sql.append(chance(75) ? trigger() : policy());
        }
        return sql.toString();
    }

    /** An insert, an update or a deletion for a customer; a constraint may refuse it. */
    String write(int customer) {
        Table table = oneOf(tables);
        String oneRow = "id = (SELECT %s(id) FROM %s WHERE id %% 10 = %s)"
                .formatted(chance(50) ? "min" : "max", table.name(), customer);
        return switch (random.nextInt(table.parent() < 0 ? 5 : 7)) {
            case 0, 1 -> insert(table, customer);
            case 5, 6 ->
                "UPDATE %s SET parent = %s WHERE %s".formatted(table.name(), parentOf(table, "max", customer), oneRow);
            case 2 -> "UPDATE " + table.name() + " SET v = v + 10 WHERE " + oneRow;
            case 3 -> refer(oneOf(references), customer, customer);
            default ->
                table.number() == 0 ? insert(table, customer) : "DELETE FROM " + table.name() + " WHERE " + oneRow;
        };
    }

    /** A change of the schema that leaves the rows as they are. Most of them make a move unsafe. */
    String schemaChange() {
        String table = oneOf(keyed()).name();
        return switch (random.nextInt(5)) {
            case 0, 1 -> "ALTER TABLE " + table + " ADD IF NOT EXISTS extra int DEFAULT 1";
            case 2 -> trigger();
            case 3 -> policy();
            default -> "ALTER TABLE " + table + " DISABLE TRIGGER zz_foreshard_row";
        };
    }

    /** New rows, at the customer's present or former home, that a careless move would lose. */
    String endangeredRows(int customer) {
        Table table = oneOf(keyed());
        Reference reference = oneOf(references);
        int other = customer % CUSTOMERS + 1;
        return switch (random.nextInt(4)) {
            case 0 ->
                "CREATE TABLE late%1$s (r int REFERENCES %2$s (id) ON DELETE %3$s); INSERT INTO late%1$s SELECT id FROM %2$s WHERE id %% 10 = %4$s"
                        .formatted(++names, table.name(), oneOf(ACTIONS), customer);
            case 1 ->
                "ALTER TABLE %1$s DISABLE TRIGGER zz_foreshard_row; %2$s ALTER TABLE %1$s ENABLE ALWAYS TRIGGER zz_foreshard_row"
                        .formatted(table.name(), insert(table, customer));
            default ->
                insert(reference.from(), other)
                        + refer(reference, other, customer).replace(";", " AND id = " + (10 * ids + other));
        };
    }

    String insert(int customer) {
        return insert(oneOf(keyed()), customer);
    }

    private String insert(Table table, int customer) {
        String owner = table.parent() < 0 ? "'" + customer + "'" : parentOf(table, "min", customer);
        return "INSERT INTO %s (id, code, s, %s) VALUES (%3$s, %3$s, %4$s, %5$s);\n"
                .formatted(
                        table.name(),
                        table.parent() < 0 ? "owner" : "parent",
                        10 * ++ids + customer,
                        oneOf(List.of("1", "2", "NULL")),
                        owner);
    }

    private String refer(Reference reference, int customer, int referenced) {
        return "UPDATE %s SET %s = (SELECT %s(id) FROM %s WHERE id %% 10 = %s) WHERE id %% 10 = %s;\n"
                .formatted(
                        reference.from().name(),
                        reference.column(),
                        chance(50) ? "min" : "max",
                        reference.to().name(),
                        referenced,
                        customer);
    }

    private String trigger() {
        String kind = oneOf(List.of(
                "BEFORE INSERT OR UPDATE ON %s FOR EACH ROW EXECUTE FUNCTION stamp()",
                "AFTER INSERT ON %s FOR EACH ROW EXECUTE FUNCTION tally()",
                "AFTER INSERT OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION audit()",
                "AFTER UPDATE OR DELETE ON %s EXECUTE FUNCTION audit()"));
        return "CREATE TRIGGER g" + ++names + " "
                + kind.replace("%s", oneOf(tables).name()) + ";\n";
    }

    private String policy() {
        return "ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY p%2$s ON %1$s USING (id / 10 %% 2 = 0);\n"
                .formatted(oneOf(tables).name(), ++names);
    }

    private List<Table> keyed() {
        return tables.stream().filter(table -> table.parent() < 0).toList();
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
