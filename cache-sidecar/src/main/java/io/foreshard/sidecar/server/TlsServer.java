package io.foreshard.sidecar.server;

import io.foreshard.configuration.ServerTlsConfiguration;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.tls.TlsIdentity;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of TLS. Its files may be replaced at any time: new connections get the new certificate, existing ones keep theirs, and
 * a certificate and a key that do not belong together, such as half of a renewal, change nothing. The clients' authorities admit others, so a missing or
 * invalid file of them admits nobody. Thread-safe.
 */
final class TlsServer {

    private static final Logger LOG = LoggerFactory.getLogger(TlsServer.class);
    private static final int HANDSHAKE_SECONDS = 10;

    private final ServerTlsConfiguration files;
    private TlsIdentity identity;
    private List<X509Certificate> authorities;
    private volatile SslContext context;

    /** @throws IllegalStateException saying what is wrong with the files */
    TlsServer(ServerTlsConfiguration files) {
        this.files = files;
        try {
            identity = TlsIdentity.read(files.certificateFile(), files.keyFile());
            authorities = readAuthorities(files);
            context = newContext(files, identity, authorities);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "TLS of the sidecar's port cannot be used: " + describe(e)
                            + "; see sidecars.*.tls in the configuration",
                    e);
        }
    }

    private static List<X509Certificate> readAuthorities(ServerTlsConfiguration files)
            throws IOException, GeneralSecurityException {
        return files.clientCaFile().isPresent()
                ? TlsIdentity.certificates(files.clientCaFile().get())
                : List.of();
    }

    /** With an empty list of authorities, no client's certificate is accepted. */
    private static SslContext newContext(
            ServerTlsConfiguration files, TlsIdentity identity, List<X509Certificate> authorities) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forServer(identity.key(), identity.chainArray());
        if (files.clientCaFile().isPresent()) {
            builder.trustManager(authorities.toArray(new X509Certificate[0]))
                    .clientAuth(
                            files.clients() == ServerTlsConfiguration.Clients.REQUIRED
                                    ? ClientAuth.REQUIRE
                                    : ClientAuth.OPTIONAL);
        }
        return builder.build();
    }

    /** Returns the engine for a new connection, which it closes if the handshake takes too long. */
    SslHandler newHandler(Channel channel) {
        SslHandler handler = context.newHandler(channel.alloc());
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        return handler;
    }

    /** Reads the files again. The authorities are read apart from the server's own certificate, so that half of a renewal keeps no replaced authority. */
    synchronized void refresh() {
        TlsIdentity newIdentity = currentIdentity();
        List<X509Certificate> newAuthorities = currentAuthorities();
        if (Arrays.equals(newIdentity.chainArray(), identity.chainArray()) && newAuthorities.equals(authorities)) {
            return;
        }
        try {
            context = newContext(files, newIdentity, newAuthorities);
            identity = newIdentity;
            authorities = newAuthorities;
            LOG.info("new connections use the changed TLS files, with the certificate in {}", files.certificateFile());
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("the changed TLS files are not used: {}", describe(e));
            CurrentTask.reportFailure();
        }
    }

    private TlsIdentity currentIdentity() {
        try {
            return TlsIdentity.read(files.certificateFile(), files.keyFile());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            LOG.warn("the changed certificate and key are not used: {}", describe(e));
            CurrentTask.reportFailure();
            return identity;
        }
    }

    private List<X509Certificate> currentAuthorities() {
        try {
            return readAuthorities(files);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            LOG.warn("no client's certificate is accepted, because clientCaFile cannot be used: {}", describe(e));
            CurrentTask.reportFailure();
            return List.of();
        }
    }

    private static String describe(Exception failure) {
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }
}
