package io.foreshard.stack.shop;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.servers.Programs;
import io.foreshard.stack.Application;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The shop of {@code examples/shop} in all regions of a stack, as an operator sets it up: tables created, fenced and adopted. Immutable. */
public final class Shop {

    /** What {@code foreshard.yaml} needs for it. */
    public static final Map<String, String> SETTINGS = Map.of(
            "tables.shop.key",
            "customer_id",
            "tables.shop.tables",
            "customers(id), orders, {table: order_lines, through: orders}");

    /** The table group, and so the item of a customer's rows. */
    public static final String ITEM = "shop";

    /** The item of a customer's wishlist, which the shop keeps behind the sidecars. */
    public static final String WISHLIST = "wishlist";

    /** As what the application logs in. */
    private static final String ROLE = "shop_application";

    /** In the schema where the application looks: the services' role has one of its own, which would come first. */
    private static final String ACCESS = """
            CREATE ROLE %1$s LOGIN PASSWORD '%1$s';
            GRANT SELECT, INSERT, UPDATE, DELETE ON customers, orders, order_lines TO %1$s""".formatted(ROLE);

    private final LocalStack stack;

    private Shop(LocalStack stack) {
        this.stack = stack;
    }

    /** Returns the shop that was {@linkplain #open opened} on this stack before. */
    public static Shop of(LocalStack stack) {
        return new Shop(stack);
    }

    /** It has no customers yet. */
    public static Shop open(LocalStack stack) {
        return open(
                stack, stack.configuration().partitions().keySet().iterator().next());
    }

    /** @param adopted the home of all customers whom the shard map does not name */
    public static Shop open(LocalStack stack, PartitionId adopted) {
        String schema = "SET search_path = public;" + Release.exampleResource(ITEM, "schema.sql") + ACCESS;
        stack.configuration().partitions().values().forEach(partition -> create(partition, schema));
        Shop shop = new Shop(stack);
        shop.foreshard("tables", "install", ITEM);
        shop.foreshard("adopt", ITEM, "--partition", adopted.name());
        return shop;
    }

    /** Opens a plain connection to a partition in PostgreSQL. */
    public static Connection connect(PartitionConfiguration partition) throws SQLException {
        String url = "jdbc:postgresql://" + partition.endpointFrom(partition.region()) + "/" + partition.database();
        String password = partition.password().map(Secret::value).orElse("");
        return DriverManager.getConnection(url, partition.user().orElseThrow(), password);
    }

    private static void create(PartitionConfiguration partition, String schema) {
        try (Connection connection = connect(partition);
                Statement statement = connection.createStatement()) {
            statement.execute(schema);
        } catch (SQLException e) {
            throw new StackException(
                    "partition " + partition.id() + " refuses the tables of the shop: " + e.getMessage(), e);
        }
    }

    private void foreshard(String... words) {
        Programs.Result result = stack.installed().foreshard(stack.configurationFile(), words);
        if (result.exitCode() != 0) {
            throw new StackException("foreshard " + String.join(" ", words) + ": " + result.output());
        }
    }

    /** All rows of a customer. */
    public static ItemId item(String customer) {
        return new ItemId(customer, ITEM);
    }

    /** Starts an instance in each region. @return their ports */
    public Map<Region, Integer> start() throws InterruptedException {
        List<Region> regions = stack.configuration().regions();
        List<Integer> ports =
                stack.start(regions.stream().map(region -> application(region)).toList());
        Map<Region, Integer> byRegion = new HashMap<>();
        for (int i = 0; i < ports.size(); i++) {
            byRegion.put(regions.get(i), ports.get(i));
        }
        return byRegion;
    }

    private Application application(Region region) {
        return new Application(
                ITEM,
                region,
                "io.foreshard.examples.shop.ShopApplication",
                () -> Release.exampleClassPath(ITEM),
                Map.of("SHOP_SIDECAR", sidecar(region), "SHOP_USER", ROLE, "SHOP_PASSWORD", ROLE));
    }

    private String sidecar(Region region) {
        return "redis://127.0.0.1:" + stack.sidecarPort(region);
    }

    /** As an instance of the application in this region has it. */
    public ForeshardDataSource dataSource(Region region) {
        return ForeshardDataSource.builder(sidecar(region), ITEM)
                .user(ROLE, ROLE)
                .build();
    }
}
