package io.foreshard.configuration.document;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ForeshardConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfigurationReferenceTest {

    private static final Path PAGE = Path.of("../../docs/configuration.md");

    @Test
    void the_page_in_docs_is_the_one_the_catalogue_gives() throws IOException {
        if (Boolean.getBoolean("foreshard.docs.write")) {
            Files.writeString(PAGE, ConfigurationReference.markdown());
        }
        assertEquals(
                ConfigurationReference.markdown(),
                Files.readString(PAGE),
                "docs/configuration.md is out of date; its first lines say how to write it anew");
    }

    @Test
    void every_option_has_its_own_path_and_variable() {
        Set<String> paths = new HashSet<>();
        Set<String> variables = new HashSet<>();
        List<Option> all = ForeshardConfiguration.OPTIONS;
        all.forEach(option -> {
            paths.add(option.path());
            variables.add(Option.environmentVariable(option.segments()));
        });
        assertEquals(all.size(), paths.size());
        assertEquals(all.size(), variables.size());
    }
}
