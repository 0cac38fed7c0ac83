package io.foreshard.configuration;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The console and the HTTP API, which every executor serves. Immutable. */
public record ConsoleConfiguration(
        @Setting(value = "true", text = "Whether executors serve the console and the HTTP API")
        boolean enabled,

        @Setting(
                value = "127.0.0.1",
                text = "Address that the console listens on; any other than a loopback address needs console.users")
        String bindAddress,

        @Setting(
                value = "8470",
                range = "0..65535",
                text = "Port of the console; 0 for any free one. Of several executors on a host, one at a time uses it")
        int port,

        @Setting(
                value = "",
                text = "Host names under which browsers reach the console, besides localhost and IP addresses;"
                        + " they need console.users")
        List<String> hostNames,

        @Setting(value = "viewer", text = "Role of a visitor who comes through a proxy, if there are no console.users")
        Role roleBehindProxy,

        Map<String, User> users)
        implements Serializable {

    public static final int MIN_TOKEN_LENGTH = 16;

    private static final Pattern TOKEN = Pattern.compile("\\p{Graph}{" + MIN_TOKEN_LENGTH + ",}");

    public ConsoleConfiguration {
        hostNames = List.copyOf(hostNames);
        users = Collections.unmodifiableMap(new TreeMap<>(users));
    }

    /** Whether this text is long enough for a token, and can travel in a header. */
    public static boolean isToken(String text) {
        return TOKEN.matcher(text).matches();
    }

    /** What a user may do. */
    public enum Role {
        VIEWER,
        OPERATOR
    }

    /** A person or a program with a token. Actions are logged under its name. */
    public record User(
            String name,

            @Setting(text = "Token of this user: at least 16 visible ASCII characters")
            Secret token,

            @Setting(value = "viewer", text = "A viewer only reads; an operator may also act")
            Role role)
            implements Serializable {}
}
