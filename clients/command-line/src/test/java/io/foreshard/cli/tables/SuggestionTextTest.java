package io.foreshard.cli.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.partitions.tables.GroupSuggestion;
import io.foreshard.partitions.tables.GroupSuggestion.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SuggestionTextTest {

    private static final String DEPLOYMENT = """
            regions: [eu]
            partitions:
              eu-1: {region: eu, kind: postgres, host: 127.0.0.1, port: 5432}
            etcd: {endpoints: ["127.0.0.1:2379"]}
            kafka: {bootstrapServers: ["127.0.0.1:9092"]}
            """;

    @Test
    void theConfigurationReadsTheTextBackWhateverTheTablesAreCalled(@TempDir Path folder) throws IOException {
        GroupedTable root = new GroupedTable("sales.Team", "id", null);
        GroupedTable child = new GroupedTable("null", null, "sales.Team");
        String odd = "odd\n    stay: [x]";
        GroupSuggestion suggestion = new GroupSuggestion(
                "teamId",
                List.of(
                        new Entry<>(root, List.of()),
                        new Entry<>(child, List.of("A long doubt. ".repeat(30))),
                        new Entry<>(new GroupedTable(odd, null, null), List.of(odd))),
                List.of(new Entry<>("off", List.of())),
                List.of(new Entry<>("audit", List.of(odd))),
                List.of(odd, "countries"));
        String text = String.join("\n", SuggestionText.lines("shop", suggestion));
        Path file = Files.writeString(folder.resolve("foreshard.yaml"), DEPLOYMENT + text);
        assertEquals(
                new TableGroupConfiguration(
                        "shop", "teamId", List.of(root, child), List.of("audit", "countries"), List.of("off")),
                ConfigurationLoader.load(file, Map.of()).tables().get("shop"));
        assertTrue(text.contains("Rename it."), text);
    }
}
