package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.Secret;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.SidecarSettings.Mode;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The users of a sidecar. With none, every connection is the unrestricted default user and needs no AUTH. Thread-safe.
 */
public final class Users {

    private static final byte[] NOBODY = new byte[32];

    private final User open;
    private final Map<String, User> users = new HashMap<>();
    private final Map<String, Secret> passwords = new HashMap<>();
    private volatile Map<String, byte[]> digests = Map.of();

    private Users(User open) {
        this.open = open;
    }

    /** Those of the configuration; without any, everybody is the unrestricted default user. */
    public static Users of(SidecarSettings settings) {
        Users result = new Users(User.of("default", settings.defaultMode() == Mode.STRICT, true, List.of("*")));
        settings.users().forEach((name, user) -> {
            result.users.put(
                    name,
                    User.of(user.name(), settings.modeOf(user) == Mode.STRICT, user.scripts(), user.keyPatterns()));
            result.passwords.put(name, user.password());
        });
        result.refresh();
        return result;
    }

    /** Uses passwords whose files have changed. */
    public void refresh() {
        Map<String, byte[]> current = new HashMap<>();
        passwords.forEach(
                (name, password) -> current.put(name, digest(password.value().getBytes(UTF_8))));
        digests = current;
    }

    /** The user of a connection before it logs in; empty if it must. */
    public Optional<User> anonymous() {
        return users.isEmpty() ? Optional.of(open) : Optional.empty();
    }

    /** Takes the same time whether the user exists or not, and wherever the password differs. */
    public Optional<User> authenticate(String name, byte[] password) {
        byte[] expected = digests.getOrDefault(name, NOBODY);
        boolean same = MessageDigest.isEqual(expected, digest(password));
        return same ? Optional.ofNullable(users.get(name)) : Optional.empty();
    }

    private static byte[] digest(byte[] password) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(password);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
