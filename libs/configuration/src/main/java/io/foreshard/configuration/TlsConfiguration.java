package io.foreshard.configuration;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** TLS of one kind of connection. Immutable. */
public record TlsConfiguration(
        @Setting(value = "false", text = "Whether to demand TLS; has to be given unless the server is on loopback")
        boolean enabled,

        @Setting(text = "Authorities to trust, PEM; by default those of the JVM") @Nullable
        String caFileOrNull,

        @Setting(text = "Client certificate, PEM") @Nullable String certificateFileOrNull,

        @Setting(text = "Private key of the client certificate, PEM") @Nullable
        String keyFileOrNull)
        implements Serializable {

    /** Plain text. */
    public static final TlsConfiguration NONE = new TlsConfiguration(false, null, null, null);

    public Optional<String> caFile() {
        return Optional.ofNullable(caFileOrNull);
    }

    public Optional<String> certificateFile() {
        return Optional.ofNullable(certificateFileOrNull);
    }

    public Optional<String> keyFile() {
        return Optional.ofNullable(keyFileOrNull);
    }
}
