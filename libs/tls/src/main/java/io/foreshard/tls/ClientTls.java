package io.foreshard.tls;

import io.foreshard.configuration.TlsConfiguration;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** The client's side of TLS: which authorities to trust, and the certificate to show. Files are read at each call, so that renewed ones are used. */
public final class ClientTls {

    private ClientTls() {}

    /** @throws SSLException naming the file that cannot be used */
    public static SSLContext context(TlsConfiguration files) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        configure(builder, files);
        return ((JdkSslContext) builder.build()).context();
    }

    /** @throws SSLException naming the file that cannot be used */
    public static void configure(SslContextBuilder builder, TlsConfiguration files) throws SSLException {
        Optional<String> certificate = files.certificateFile();
        try {
            if (files.caFile().isPresent()) {
                builder.trustManager(
                        TlsIdentity.certificates(files.caFile().get()).toArray(new X509Certificate[0]));
            }
            if (certificate.isPresent() && files.keyFile().isPresent()) {
                TlsIdentity own =
                        TlsIdentity.read(certificate.get(), files.keyFile().get());
                requireValid(certificate.get(), own.chain().get(0));
                builder.keyManager(own.key(), own.chainArray());
            }
        } catch (NoSuchFileException e) {
            throw new SSLException("the file " + e.getMessage() + " does not exist", e);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new SSLException(String.valueOf(e.getMessage()), e);
        }
    }

    private static void requireValid(String file, X509Certificate certificate) throws GeneralSecurityException {
        try {
            certificate.checkValidity();
        } catch (GeneralSecurityException e) {
            throw new GeneralSecurityException(
                    "the certificate in " + file + " is valid from "
                            + certificate.getNotBefore().toInstant() + " to "
                            + certificate.getNotAfter().toInstant() + " only",
                    e);
        }
    }
}
