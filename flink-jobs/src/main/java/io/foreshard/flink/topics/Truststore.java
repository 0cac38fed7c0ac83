package io.foreshard.flink.topics;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.flink.submission.JobRefusedException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lets a job bring the authorities that it trusts as text: the machines of a Flink cluster do not have the file. Stateless. */
public final class Truststore {

    private static final String LOCATION = "ssl.truststore.location";
    private static final String PASSWORD = "ssl.truststore.password";
    private static final String TYPE = "ssl.truststore.type";
    private static final String PEM = "PEM";
    private static final List<String> READABLE = List.of(PEM, "PKCS12", "JKS");
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private Truststore() {}

    /**
     * The same properties of a Kafka client with the contents of the truststore in place of its file.
     *
     * @throws JobRefusedException if it cannot be read
     */
    public static Map<String, String> inline(Map<String, String> client) {
        @Nullable String file = client.get(LOCATION);
        @Nullable String password = client.get(PASSWORD);
        boolean readable = READABLE.contains(client.getOrDefault(TYPE, PEM).toUpperCase(java.util.Locale.ROOT));
        if (file == null || !readable || (file + password).contains("${")) {
            return client;
        }
        Map<String, String> changed = new HashMap<>(client);
        changed.keySet().removeAll(List.of(LOCATION, PASSWORD));
        changed.put(TYPE, PEM);
        changed.put("ssl.truststore.certificates", read(new File(file), password));
        return changed;
    }

    private static String read(File file, @Nullable String password) {
        try {
            String text = Files.readString(file.toPath(), java.nio.charset.StandardCharsets.ISO_8859_1);
            String certificates = text.contains("-----BEGIN CERTIFICATE") ? text : export(file, password);
            if (certificates.isEmpty()) {
                throw new JobRefusedException("truststore " + file + " holds no certificate that Java trusts;"
                        + " import it with keytool -importcert, or give a file in PEM format");
            }
            return certificates;
        } catch (IOException | GeneralSecurityException e) {
            throw new JobRefusedException("truststore " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static String export(File file, @Nullable String password) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(file, password == null ? null : password.toCharArray());
        StringBuilder pem = new StringBuilder();
        for (String alias : Collections.list(store.aliases())) {
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(new String(BASE64.encode(store.getCertificate(alias).getEncoded()), US_ASCII))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        return pem.toString();
    }
}
