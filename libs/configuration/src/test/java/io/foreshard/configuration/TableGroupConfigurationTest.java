package io.foreshard.configuration;

import static io.foreshard.configuration.Documents.pathsOf;
import static io.foreshard.configuration.Documents.small;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableGroupConfigurationTest {

    @TempDir
    Path folder;

    @Test
    void tables_of_a_group_are_given_in_three_ways() throws IOException {
        Path file = folder.resolve("tables.yaml");
        small(folder).write(file);
        Files.writeString(file, """

                tables:
                  shop:
                    key: customer_id
                    tables: [customers(id), sales.orders, {table: order_lines, through: sales.orders}]
                """, StandardOpenOption.APPEND);
        List<GroupedTable> tables = List.of(
                new GroupedTable("customers", "id", null),
                new GroupedTable("sales.orders", null, null),
                new GroupedTable("order_lines", null, "sales.orders"));
        assertEquals(tables, shop(file, Map.of()));
        String text = "customers(id), sales.orders, {table: order_lines, through: sales.orders}";
        assertEquals(tables, shop(file, Map.of("FORESHARD_TABLES_SHOP_TABLES", text)));
    }

    private static List<GroupedTable> shop(Path file, Map<String, String> environment) {
        return Objects.requireNonNull(
                        ConfigurationLoader.load(file, environment).tables().get("shop"))
                .tables();
    }

    @Test
    void a_group_needs_a_plain_name_and_the_parents_of_its_tables() {
        ConfigurationDocument document = small(folder)
                .set("tables.Shop.key", "customer_id")
                .set("tables.Shop.tables", List.of("orders"))
                .set("tables.crm.key", "customer_id")
                .set("tables.crm.tables", List.of("{table=notes, through=tickets}"))
                .set("tables.erp.key", "customer_id")
                .set("tables.erp.tables", List.of("orders; DROP TABLE orders"));
        ConfigurationException refusal =
                assertThrows(ConfigurationException.class, () -> document.toConfiguration(Map.of()));
        assertEquals(List.of("tables.Shop", "tables.crm.tables", "tables.erp.tables"), pathsOf(refusal));
    }

    @Test
    void through_leads_over_several_levels_but_not_in_a_circle() {
        String taxes = "{table=taxes, through=lines}";
        ConfigurationDocument document = small(folder)
                .set("tables.shop.key", "customer_id")
                .set("tables.shop.tables", List.of(taxes, "{table=lines, through=orders}", "orders"))
                .set("tables.crm.key", "customer_id")
                .set("tables.crm.tables", List.of("tickets", "{table=notes, through=notes}"));
        ConfigurationException refusal =
                assertThrows(ConfigurationException.class, () -> document.toConfiguration(Map.of()));
        assertEquals(List.of("tables.crm.tables"), pathsOf(refusal));
    }

    @Test
    void rows_of_a_table_group_find_room_in_postgres_only() {
        Topology topology = small(folder)
                .set("partitions.eu-0.region", "eu-west")
                .set("partitions.eu-0.kind", "redis")
                .set("partitions.eu-0.host", "127.0.0.1")
                .set("partitions.eu-0.port", 6379)
                .set("tables.shop.key", "customer_id")
                .set("tables.shop.tables", List.of("orders"))
                .toConfiguration(Map.of())
                .toTopology();
        Region region = new Region("eu-west");
        PartitionId redis = new PartitionId("eu-0");
        PartitionId postgres = new PartitionId("eu-1");
        assertEquals(List.of(postgres), topology.partitionsFor(new ItemId("42", "shop"), region));
        assertEquals(List.of(redis, postgres), topology.partitionsFor(new ItemId("42", "cart"), region));
    }
}
