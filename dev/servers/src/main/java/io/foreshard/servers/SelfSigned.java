package io.foreshard.servers;

import io.foreshard.servers.ServerException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A key and its certificate, signed by itself, for TLS to and from 127.0.0.1. Made by the JDK's keytool. Immutable.
 *
 * @param store has both under the name {@code it} and the password {@link #PASSWORD}
 */
public record SelfSigned(KeyStore store, X509Certificate certificate) {

    public static final char[] PASSWORD = "changeit".toCharArray();

    /**
     * Valid for two days.
     *
     * @param folder for a file of keytool
     * @param name of the subject
     * @param algorithm RSA or EC
     */
    public static SelfSigned create(Path folder, String name, String algorithm) {
        return create(folder, name, algorithm, 0);
    }

    /** @param days when the two days begin, from today: with -3 it has expired */
    public static SelfSigned create(Path folder, String name, String algorithm, int days) {
        return create(folder, name, algorithm, days, 2);
    }

    /** Leaves both in {@code NAME.p12}. */
    static SelfSigned create(Path folder, String name, String algorithm, int firstDay, int validDays) {
        Path file = folder.resolve(name + ".p12").toAbsolutePath();
        String keytool = JavaProgram.path().resolveSibling("keytool").toString();
        List<String> command = new ArrayList<>(List.of(keytool, "-genkeypair", "-keystore", file.toString()));
        command.addAll(List.of("-storetype", "PKCS12", "-storepass", new String(PASSWORD), "-alias", "it"));
        command.addAll(List.of("-keyalg", algorithm, "-dname", "CN=" + name, "-ext", "san=ip:127.0.0.1"));
        command.addAll(List.of("-startdate", (firstDay < 0 ? "" : "+") + firstDay + "d", "-validity", "" + validDays));
        Path log = folder.resolve("keytool.log");
        ChildProcess.run(ChildProcess.Spec.of("keytool", command, folder, log), Duration.ofMinutes(1));
        try {
            KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD);
            return new SelfSigned(store, (X509Certificate) store.getCertificate("it"));
        } catch (IOException | GeneralSecurityException e) {
            throw new ServerException(Reason.FOLDER, "cannot make a certificate in " + folder, e);
        }
    }

    /** Writes both as PEM: {@code certificate} and {@code key}, which only its owner may read, that of the key's folder. */
    public void write(Path certificateFile, Path keyFile) {
        try {
            Files.writeString(certificateFile, certificatePem());
            Files.writeString(
                    keyFile, pem("PRIVATE KEY", store.getKey("it", PASSWORD).getEncoded()));
            Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
            Files.setOwner(keyFile, Files.getOwner(keyFile.toAbsolutePath().getParent()));
        } catch (IOException | GeneralSecurityException e) {
            throw new ServerException(Reason.FOLDER, "cannot write " + keyFile, e);
        }
    }

    /** Returns the sockets of a client that trusts only this certificate, and shows none. */
    public SSLSocketFactory trustingSockets() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("server", certificate);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    public String certificatePem() {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate without an encoding", e);
        }
    }

    private static String pem(String what, byte[] content) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n";
    }
}
