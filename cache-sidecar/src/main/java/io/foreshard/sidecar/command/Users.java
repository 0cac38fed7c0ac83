package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.Secret;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.SidecarSettings.Mode;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.FailedLogins;
import io.foreshard.runtime.LimitedLog;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users of a sidecar. With none, every connection is the unrestricted default user and needs no AUTH. Thread-safe.
 */
public final class Users {

    private static final byte[] NOBODY = new byte[32];
    private static final Logger LOG = LoggerFactory.getLogger(Users.class);

    private final LimitedLog warnings = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private final FailedLogins failedLogins = new FailedLogins();
    private final User open;
    private final Map<String, User> users = new HashMap<>();
    private final Map<String, Secret> passwords = new HashMap<>();
    private volatile Map<String, byte[]> digests = Map.of();

    private Users(User open) {
        this.open = open;
    }

    /** Those of the configuration; without any, everybody is the unrestricted default user. */
    public static Users of(SidecarSettings settings) {
        ReadMode common = readModeOf(settings.modeOrNull(), ReadMode.DEFAULT);
        Users result = new Users(User.of("default", common, true, List.of("*")));
        settings.users().forEach((name, user) -> {
            result.users.put(
                    name,
                    User.of(user.name(), readModeOf(user.modeOrNull(), common), user.scripts(), user.keyPatterns()));
            result.passwords.put(name, user.password());
        });
        result.refresh();
        return result;
    }

    private static ReadMode readModeOf(@Nullable Mode configured, ReadMode otherwise) {
        if (configured == null) {
            return otherwise;
        }
        return configured == Mode.STRICT ? ReadMode.STRICT : ReadMode.BOUNDED;
    }

    /** Reads the passwords' files again. A user whose file is missing, unreadable or empty cannot log in. */
    public void refresh() {
        Map<String, byte[]> current = new HashMap<>();
        passwords.forEach((name, password) -> password.current()
                .ifPresentOrElse(
                        text -> current.put(name, digest(text.getBytes(UTF_8))),
                        () -> warnings.warn(
                                "{} cannot log in: sidecar.users.{}.passwordFile is missing, unreadable or empty",
                                name,
                                name)));
        digests = current;
        if (current.size() < passwords.size()) {
            CurrentTask.reportFailure();
        }
    }

    /** Notes a login from this host, and returns how long its answer has to wait. Both ports of a sidecar count together. */
    Duration pauseAfterLogin(String host, boolean correct) {
        return failedLogins.pauseAfter(host, correct);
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
