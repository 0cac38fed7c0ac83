package io.foreshard.configuration;

import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import java.io.Serializable;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where the sidecar of one region listens; what all sidecars share is in {@link SidecarSettings}. Immutable.
 *
 * @param tlsOrNull of the RESP port and the forwarding port; null for plain text
 */
public record SidecarConfiguration(
        Region region,

        @Setting(
                value = "127.0.0.1",
                text =
                        "Address that the sidecar of this region listens on; any other than a loopback address needs sidecar.users")
        String bindAddress,

        @Setting(value = "6400", range = "1..65535", text = "Port for Redis clients")
        int port,

        @Setting(value = "0", range = "0..65535", text = "HTTP port for health and metrics; 0 turns it off")
        int metricsPort,

        @Setting(
                text =
                        "Address of that port, if it is not to be bindAddress; the port then answers no look-ups of homes")
        @Nullable
        String metricsAddressOrNull,

        @Setting(
                value = "0s",
                range = "0s..1m",
                text =
                        "How long a sidecar keeps serving after SIGTERM while /ready fails, so that a load balancer can take it out first")
        Duration drainDelay,

        @Setting(
                value = "0",
                range = "0..65535",
                text = "HTTP port at which proxies ask where to forward a request; 0 turns it off")
        int forwardingPort,

        @Nullable ServerTlsConfiguration tlsOrNull)
        implements Serializable {

    public Optional<ServerTlsConfiguration> tls() {
        return Optional.ofNullable(tlsOrNull);
    }
}
