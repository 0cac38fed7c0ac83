package io.foreshard.logs;

import inet.ipaddr.IPAddress;
import io.foreshard.configuration.AccessLogConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Says where an IP address is, by a file that the user supplies. Implementations are thread-safe. */
@FunctionalInterface
public interface AddressDatabase {

    AddressDatabase NONE = address -> Optional.empty();

    /** Ends every message about addresses that nothing locates. */
    String SOURCES =
            "an MMDB file or a CSV file of ranges, such as the free IP to Country Lite from https://db-ip.com/db/lite.php or MaxMind's GeoLite2";

    /**
     * @param place a country, or anything else that can stand for a region
     * @param isAmericanWest whether it lies in the west of the United States or Canada, which have two areas; only a database with positions knows that
     */
    record Location(String place, boolean isAmericanWest) {}

    Optional<Location> find(IPAddress address);

    /** @throws IllegalArgumentException if the file is missing, or is no such database */
    static AddressDatabase of(AccessLogConfiguration mapping) {
        String name = mapping.addressDatabaseOrNull();
        if (name == null) {
            return NONE;
        }
        try {
            Path file = Path.of(name);
            String lower = name.toLowerCase(Locale.ROOT);
            if (!Files.isRegularFile(file)) {
                throw new IOException("there is no such file");
            }
            if (lower.matches(".*\\.(gz|tgz|zip)")) {
                throw new IOException("unpack it first");
            }
            return lower.endsWith(".mmdb") ? new MmdbAddresses(file) : AddressRanges.read(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the address database " + name + " cannot be read: " + e.getMessage(), e);
        }
    }
}
