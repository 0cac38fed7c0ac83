package io.foreshard.configuration.document;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads and writes YAML as maps, lists and text. A value stays as it is written: the password 0123 is no number, the region no is no truth value. */
public final class YamlText {

    private YamlText() {}

    /** @throws org.yaml.snakeyaml.error.YAMLException if the text is no YAML, has a key twice, or holds several documents; empty ones after the first do not count */
    static @Nullable Object parse(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        DumperOptions unused = new DumperOptions();
        Iterator<Object> documents = new Yaml(
                        new SafeConstructor(options), new Representer(unused), unused, options, new AsWritten())
                .loadAll(text)
                .iterator();
        Object first = documents.hasNext() ? documents.next() : null;
        while (documents.hasNext()) {
            if (documents.next() != null) {
                throw new YAMLException("there is another document after '---'");
            }
        }
        return first;
    }

    static String format(Map<String, Object> root) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        return new Yaml(options).dump(root);
    }

    /** As {@link #format}, but each list stands on one line. */
    public static String formatWithShortLists(Map<String, Object> root) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        Representer representer = new Representer(options) {
            @Override
            protected Node representSequence(Tag tag, Iterable<?> sequence, DumperOptions.FlowStyle style) {
                return super.representSequence(tag, sequence, DumperOptions.FlowStyle.FLOW);
            }
        };
        return new Yaml(representer, options).dump(root);
    }

    /** Knows absent values and merge keys; all else is text. */
    private static final class AsWritten extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }
}
