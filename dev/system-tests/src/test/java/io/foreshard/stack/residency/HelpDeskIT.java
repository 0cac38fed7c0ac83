package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * An application with the libraries of a real service gives the same answers and rows with and without Foreshard. Requests go to the instance in America,
 * and that in Europe runs the scheduled job there.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("stack")
class HelpDeskIT {

    /** A database beside the partitions, which Foreshard does not know. */
    private static final String PLAIN = "plain";

    private static final String DISABLED = "--foreshard.enabled=false";

    private final ShopDeployment deployment = new ShopDeployment("us-1", "eu-1");
    private final List<DeskInstance> instances = new ArrayList<>();
    private DeskInstance without;
    private DeskInstance with;

    HelpDeskIT() throws IOException {}

    @BeforeAll
    void setUpAnExistingApplication() throws Exception {
        deployment.sql("us-1", "CREATE ROLE desk LOGIN PASSWORD 'desk'");
        deployment.sql("us-1", "CREATE DATABASE " + PLAIN);
        List.of(PLAIN, "us-1", "eu-1").forEach(one -> deployment.sql(one, "CREATE SCHEMA AUTHORIZATION desk"));
        without = start(PLAIN, DISABLED);
        start("us-1", DISABLED).close();
        start("eu-1", DISABLED).close();
        for (String database : List.of(PLAIN, "us-1")) {
            deployment.sql(
                    database, "INSERT INTO desk.tenants SELECT id, 'secret of ' || id FROM generate_series(1, 5) id");
        }
        deployment.set("executor.cooldown", "1s");
        deployment.set("tables.desk.key", "tenant_id");
        deployment.set("tables.desk.tables", List.of("desk.tenants(id)", "desk.tickets", "desk.attachments"));
        deployment.set(
                "tables.desk.stay", List.of("desk.shedlock", "desk.flyway_schema_history", "desk.spring_session*"));
        deployment.run("tables", "set-up", "desk", "--partition", "us-1");
        start("us-1", DISABLED, "--spring.flyway.enabled=false", "--spring.datasource.hikari.maximum-pool-size=1")
                .close();
        deployment.restart("eu", "us");
        startWithForeshard("eu");
        with = startWithForeshard("us");
    }

    private DeskInstance startWithForeshard(String region) throws Exception {
        return start(
                region + "-1",
                "--foreshard.sidecar=redis://127.0.0.1:" + deployment.port(region),
                "--job-condition=foreshard_tables.is_home('desk', tenant_id)");
    }

    private DeskInstance start(String database, String... arguments) throws Exception {
        DeskInstance instance = new DeskInstance(deployment, database, arguments);
        instances.add(instance);
        deployment.await("the application on " + database, instance::hasStarted);
        return instance;
    }

    @AfterAll
    void stop() throws Exception {
        instances.forEach(DeskInstance::close);
        deployment.close();
    }

    @Test
    void sessions_tasks_and_jobs_work_for_a_tenant_in_either_region() throws Exception {
        work(1, 1);
        work(1, 2);
        assertSameRows(1, "us-1");
        move(1, "eu-1");
        work(1, 3);
        assertEquals("[\"3\",[\"secret of 1\"],4,[\"secret of 1\"]] 1", work(1, 4));
        assertSameRows(1, "eu-1");
    }

    @Test
    void a_request_keeps_its_tenant_across_a_move() {
        move(2, "eu-1");
        work(2, 1);
        CompletableFuture<String> request = with.post(5, "/pause");
        with.post(2, "/await-pause").join();
        move(5, "eu-1");
        with.post(2, "/resume").join();

        assertEquals("[[\"secret of 5\"],[\"secret of 5\"]]", request.join());
    }

    @Test
    void answers_and_rows_agree_while_tenants_move() throws Exception {
        CompletableFuture<?> moves = CompletableFuture.runAsync(
                () -> {
                    for (String partition : List.of("eu-1", "us-1", "eu-1")) {
                        move(3, partition);
                        move(4, partition);
                    }
                },
                Thread.ofPlatform().daemon()::start);
        for (int round = 1; !moves.isDone(); round++) {
            work(3, round);
            work(4, round);
        }
        moves.join();

        assertSameRows(3, "eu-1");
        assertSameRows(4, "eu-1");
    }

    private void move(int tenant, String partition) {
        deployment.run("migrate", tenant + ":desk", "--to", partition, "--wait");
    }

    private String work(int tenant, int round) {
        return sameAnswer(tenant, "/open?note=" + round) + " " + sameAnswer(tenant, "/close");
    }

    private String sameAnswer(int tenant, String path) {
        String expected = without.post(tenant, path).join();
        assertEquals(expected, with.post(tenant, path).join(), path);
        return expected;
    }

    private void assertSameRows(int tenant, String home) throws Exception {
        String rows = "SELECT (closed_by, reminders) FROM desk.tickets WHERE tenant_id = " + tenant;
        for (String database : List.of(PLAIN, home)) {
            deployment.await(
                    "the scheduled job in " + database,
                    () -> deployment.sql(database, rows + " AND reminders = 0").isEmpty());
        }
        assertEquals(deployment.sql(PLAIN, rows), deployment.sql(home, rows));
    }
}
