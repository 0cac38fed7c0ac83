package io.foreshard.console;

import io.foreshard.configuration.ConsoleConfiguration.Role;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who is asking, and which executor answers. Immutable.
 *
 * @param user absent if no tokens are configured; the caller then gives a name with each action
 * @param regions the partitions of each region, in the order of the configuration
 */
public record Session(
        @Nullable String user, Role role, String executor, String version, Map<String, List<String>> regions) {}
