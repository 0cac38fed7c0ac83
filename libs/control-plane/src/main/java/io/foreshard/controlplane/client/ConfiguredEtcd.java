package io.foreshard.controlplane.client;

import io.foreshard.configuration.EtcdConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.core.Region;
import java.net.URI;

/** The options of etcd that a configuration asks for, as seen from one region. */
public final class ConfiguredEtcd {

    private ConfiguredEtcd() {}

    public static EtcdOptions options(EtcdConfiguration configuration, Region from) {
        String scheme = configuration.tls().enabled() ? "https" : "http";
        EtcdOptions options = EtcdOptions.of(configuration.endpointsFrom(from).stream()
                        .map(endpoint -> URI.create(scheme + "://" + endpoint))
                        .toList())
                .withPrefix(configuration.prefix())
                .withCallTimeout(configuration.requestTimeout())
                .withTls(configuration.tls());
        if (configuration.user().isPresent()) {
            Secret password = configuration.password().orElse(new Secret(""));
            options = options.withCredentials(
                    new EtcdOptions.Credentials(configuration.user().get(), password));
        }
        return options;
    }
}
