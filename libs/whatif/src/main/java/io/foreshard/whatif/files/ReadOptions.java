package io.foreshard.whatif.files;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.core.Region;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;

/**
 * What the user has said about the logs of a replay. All else is guessed. Immutable.
 *
 * @param mapping from {@code foreshard.yaml}, perhaps incomplete
 * @param fields from the command line, by the names of the mapping's options; they override the mapping
 * @param only from the command line; if there are any, they replace those of the mapping
 * @param regions empty if the log's own regions count
 * @param countsRefused whether requests count whatever their status is
 * @param encoding of the files that have no byte-order mark
 */
public record ReadOptions(
        AccessLogConfiguration mapping,
        Map<String, LogField> fields,
        List<LogField> only,
        List<Region> regions,
        boolean countsRefused,
        Charset encoding) {

    /** The whole mapping is guessed. */
    public static ReadOptions guessing(Charset encoding) {
        return new ReadOptions(AccessLogConfiguration.NONE, Map.of(), List.of(), List.of(), false, encoding);
    }

    public ReadOptions {
        fields = Map.copyOf(fields);
        only = List.copyOf(only);
        regions = List.copyOf(regions);
    }
}
