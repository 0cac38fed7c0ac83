package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart, the units and the workflow are checked by the tools of the systems that they are for. */
@Tag("release")
class DeploymentFilesIT {

    private static final String EVERYTHING =
            "region=us-east,monitoring.podMonitor=true,monitoring.rules=true,monitoring.labels.release=prometheus,jobs.stateClaim=flink"
                    + ",jobs.pod.volumes[0].name=ranges,jobs.pod.volumes[0].configMap.name=ranges,jobs.podLabels.team=data"
                    + ",jobs.volumeMounts[0].name=ranges,jobs.volumeMounts[0].mountPath=/ranges";

    @TempDir
    Path folder;

    @Test
    @Tag("kubernetes")
    void kubernetesAcceptsTheChartAtTheRestrictedLevel() throws IOException {
        Tool.run("helm", "lint", "--strict", Chart.FOLDER, "--values", Chart.EXAMPLE, "--set", EVERYTHING);
        Chart chart = Chart.render(Chart.EXAMPLE, EVERYTHING);
        try (ApiServer server = new ApiServer(folder)) {
            defineCustomResources(server);
            assertAccepted(
                    server.ask("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted"));
            assertAccepted(server.ask("create", "serviceaccount", "default"));
            assertAccepted(server.create(chart.text()));
            String moved = server.helm(Stream.concat(
                                    Chart.command(Chart.EXAMPLE, "region=eu-west").stream(),
                                    Stream.of("--dry-run=server"))
                            .toList())
                    .output();
            assertTrue(moved.contains("serves us-east and cannot become eu-west"), moved);

            // The level is enforced on pods alone, and no controller runs that would create them.
            List<JsonNode> pods = chart.objects().stream()
                    .map(Chart::podOf)
                    .filter(JsonNode::isObject)
                    .toList();
            assertEquals(5, pods.size());
            for (JsonNode spec : pods) {
                ((ObjectNode) spec.at("/containers/0")).put("image", "any");
                assertAccepted(server.create(pod(spec)));
            }
            String refusal = server.create(pod(((ObjectNode) pods.get(0)).without("securityContext")))
                    .output();
            assertTrue(refusal.contains("violates PodSecurity"), refusal);
        }
    }

    @Test
    @Tag("kubernetes")
    void theJobsKeepTheirRightsWhenTheChartIsRemovedAndItCanBeInstalledAgain() throws IOException {
        // No controller would run the hook that calls "foreshard init".
        List<String> install = Tool.command(
                "helm",
                "install",
                "foreshard",
                Chart.FOLDER,
                "--values",
                Chart.EXAMPLE,
                "--set",
                "region=us-east",
                "--no-hooks");
        try (ApiServer server = new ApiServer(folder)) {
            defineCustomResources(server);
            assertAccepted(server.helm(install));
            assertAccepted(server.ask("get", "flinkdeployment", "foreshard-analyzer", "foreshard-planner"));

            assertAccepted(server.helm(Tool.command("helm", "uninstall", "foreshard", "--no-hooks")));

            assertEquals(
                    1,
                    server.ask("get", "flinkdeployment", "foreshard-analyzer").exitCode());
            assertAccepted(server.ask("get", "serviceaccount,role,rolebinding", "foreshard-jobs"));
            assertAccepted(server.ask(
                    "auth", "can-i", "update", "configmaps", "--as=system:serviceaccount:default:foreshard-jobs"));
            assertAccepted(server.helm(install));
        }
    }

    @Test
    @Tag("kubernetes")
    void aFurtherRegionGetsExecutorsOnlyIfItBelongsToTheControlPlane() throws IOException {
        assertEquals(List.of("foreshard-executor", "foreshard-sidecar"), workloads("region=eu-west"));
        assertEquals(
                List.of("foreshard-sidecar"), workloads("region=eu-west,configuration.controlPlane.regions={us-east}"));
    }

    private static List<String> workloads(String settings) throws IOException {
        return Chart.render(Chart.EXAMPLE, settings).objects().stream()
                .filter(object -> Chart.podOf(object).isObject())
                .map(object -> object.at("/metadata/name").asText())
                .toList();
    }

    @ParameterizedTest
    @Tag("kubernetes")
    @CsvSource({
        "region=mars, expected one of configuration.regions",
        "configuration.sidecar.users=null, sidecar.allowAnonymous",
        "configuration.etcd.password=x, use passwordFile",
        "configuration.etcd.passwordFile=/secrets/etcd/x, does not list etcd",
        "sidecar.replica=3, replica",
        "configuration.controlPlane.regions={mars}, controlPlane.regions has",
        "secrets.stores={init}, does not list stores for executor",
        "jobs.stateDirectory=file:///state, jobs.stateClaim",
        "sidecar.pod.restartPolicy=Never, cannot set"
    })
    void valuesThatAreWrongOrUnsafeAreRefused(String setting, String message) {
        Programs.Result result = Programs.run(Chart.command(Chart.EXAMPLE, "region=us-east," + setting));

        assertEquals(1, result.exitCode());
        assertTrue(result.output().contains(message), result.output());
    }

    @Test
    @Tag("kubernetes")
    void theWorkflowsAreValid() {
        Path workflows = Tool.PROJECT.resolve(".github/workflows");
        assertEquals("", Tool.run("actionlint", workflows.resolve("build.yml"), workflows.resolve("release.yml")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"foreshard-executor@", "foreshard-sidecar@"})
    void theUnitsAreValid(String name) throws IOException {
        String unit = Files.readString(Tool.ARCHIVE.resolve("systemd/" + name + ".service"));
        Path instance = Files.writeString(
                folder.resolve(name + "eu-west.service"), unit.replace("/opt/foreshard", Tool.ARCHIVE.toString()));

        String findings = Tool.run("systemd-analyze", "verify", instance);

        assertFalse(findings.contains(name), findings);
    }

    /**
     * Flink's operator publishes its definitions in a jar. For those of Prometheus' operator any fields are accepted, unless FORESHARD_TEST_CRDS names a folder
     * with the real ones.
     */
    private static void defineCustomResources(ApiServer server) throws IOException {
        try (FileSystem jar =
                FileSystems.newFileSystem(Tool.THIRD_PARTY.resolve("flink-kubernetes-operator-api.jar"))) {
            assertAccepted(server.create(
                    Files.readString(jar.getPath("META-INF/fabric8/flinkdeployments.flink.apache.org-v1.yml"))));
        }
        String real = System.getenv("FORESHARD_TEST_CRDS");
        assertAccepted(
                real != null
                        ? server.ask("apply", "--server-side", "--force-conflicts", "--filename", real)
                        : server.create(definition("PodMonitor", "monitoring.coreos.com", "v1")
                                + definition("PrometheusRule", "monitoring.coreos.com", "v1")));
        Await.atMost(Duration.ofMinutes(1))
                .everyMillis(500)
                .until(
                        "the definitions",
                        () -> server.ask("get", "flinkdeployments,podmonitors,prometheusrules")
                                        .exitCode()
                                == 0);
    }

    private static String definition(String kind, String group, String version) {
        return """
    ---
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: %1$s.%3$s}
    spec:
      group: %3$s
      scope: Namespaced
      names: {plural: %1$s, kind: %2$s}
      versions: [{name: %4$s, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
    """.formatted(kind.toLowerCase(Locale.ROOT) + "s", kind, group, version);
    }

    private static String pod(JsonNode spec) {
        return "apiVersion: v1\nkind: Pod\nmetadata: {generateName: pod-}\nspec: " + spec;
    }

    private static void assertAccepted(Programs.Result result) {
        assertEquals(0, result.exitCode(), result.output());
    }
}
