package io.foreshard.logs;

import com.maxmind.db.CHMCache;
import com.maxmind.db.Reader;
import inet.ipaddr.IPAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a database in MaxMind's format, with the fields of MaxMind, DB-IP, IPinfo or ip-location-db. The file is mapped and takes no heap. Thread-safe. */
final class MmdbAddresses implements AddressDatabase {

    /** The eastern edge of the Rocky Mountains. */
    private static final double WEST_LONGITUDE = -104;

    private final Path file;
    private final Reader reader;

    MmdbAddresses(Path file) throws IOException {
        this.file = file;
        this.reader = new Reader(file.toFile(), new CHMCache());
    }

    /** @throws IllegalArgumentException if the file is damaged */
    @Override
    public Optional<Location> find(IPAddress address) {
        if (address.isIPv6() && reader.getMetadata().ipVersion() == 4) {
            return Optional.empty();
        }
        Object record;
        try {
            record = reader.get(address.toInetAddress(), Object.class);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("the address database " + file + " is damaged: " + e.getMessage(), e);
        }
        boolean isWest = field(record, Number.class, "location.longitude", "longitude")
                .filter(degrees -> degrees.doubleValue() < WEST_LONGITUDE)
                .isPresent();
        return field(record, String.class, "country.iso_code", "country_code", "country", "registered_country.iso_code")
                .map(country -> new Location(country, isWest && (country.equals("US") || country.equals("CA"))));
    }

    /** Returns the first of these fields that has the type. */
    private static <T> Optional<T> field(@Nullable Object record, Class<T> type, String... paths) {
        for (String path : paths) {
            Object value = record;
            for (String name : path.split("\\.", -1)) {
                value = value instanceof Map<?, ?> fields ? fields.get(name) : null;
            }
            if (type.isInstance(value)) {
                return Optional.ofNullable(type.cast(value));
            }
        }
        return Optional.empty();
    }
}
