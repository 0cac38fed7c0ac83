package io.foreshard.logs;

import inet.ipaddr.IPAddress;
import inet.ipaddr.IPAddressString;
import io.foreshard.schemas.text.EncodedText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads rows of {@code first,last,country} or {@code network,country}, with addresses as text or as numbers. A range takes about 90 bytes. Immutable. */
final class AddressRanges implements AddressDatabase {

    private static final int MAX_RANGES = 2_000_000;
    private static final long MAX_FILE_BYTES = 256 << 20;
    private static final int MAX_HEADER_LINES = 5;
    private static final int DB_IP_CITY_COLUMNS = 8;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,39}");
    private static final Pattern CODE = Pattern.compile("[A-Z]{2}");
    private static final Pattern SEPARATOR = Pattern.compile("[,;\t|]");
    private static final Comparator<Range> ORDER = Comparator.comparing(Range::first);

    private final List<Range> ranges;

    /** An address as 128 bits. One of IPv4 has the form in which IPv6 embeds it. */
    private record Bits(long high, long low) implements Comparable<Bits> {

        static Bits of(BigInteger number, boolean isVersion4) {
            return new Bits(
                    number.shiftRight(Long.SIZE).longValue(),
                    number.longValue() | (isVersion4 ? 0xFFFFL << Integer.SIZE : 0));
        }

        @Override
        public int compareTo(Bits other) {
            return high != other.high ? Long.compareUnsigned(high, other.high) : Long.compareUnsigned(low, other.low);
        }
    }

    private record Range(Bits first, Bits last, String place, int line) {}

    private AddressRanges(List<Range> ranges) {
        this.ranges = ranges;
    }

    /** @throws IOException also if a row is malformed, or two ranges overlap */
    static AddressRanges read(Path file) throws IOException {
        if (Files.size(file) > MAX_FILE_BYTES) {
            throw tooLarge();
        }
        List<Range> ranges = new ArrayList<>();
        try (InputStream bytes = Files.newInputStream(file);
                BufferedReader lines = new BufferedReader(EncodedText.reader(bytes, StandardCharsets.UTF_8))) {
            int number = 0;
            // Files that were joined have further byte-order marks.
            for (String line; (line = lines.readLine()) != null; ) {
                add(line.replace("\uFEFF", ""), ++number, ranges);
            }
        }
        if (ranges.isEmpty()) {
            throw new IOException("it has no rows of first,last,country or network,country");
        }
        ranges.sort(ORDER);
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).first().compareTo(ranges.get(i - 1).last()) <= 0) {
                throw new IOException(
                        "the ranges of the lines " + ranges.get(i - 1).line() + " and "
                                + ranges.get(i).line() + " overlap; put exceptions into accessLogs.aliases");
            }
        }
        return new AddressRanges(ranges);
    }

    private static IOException tooLarge() {
        return new IOException("a CSV file may have two million ranges and 256 MiB; use the MMDB edition");
    }

    private static void add(String line, int number, List<Range> ranges) throws IOException {
        if (line.indexOf('\0') >= 0) {
            throw new IOException(
                    "it is no text in UTF-8; convert it, or end its name in .mmdb if it is such a database");
        }
        if (SEPARATOR.matcher(line).replaceAll("").isBlank() || line.startsWith("#")) {
            return;
        }
        Matcher separator = SEPARATOR.matcher(line);
        Optional<Range> range = separator.find()
                ? parse(new CsvFormat(line.charAt(separator.start()), List.of()).cells(line), number)
                : Optional.empty();
        if (range.isEmpty() && (!ranges.isEmpty() || number > MAX_HEADER_LINES)) {
            throw new IOException("line " + number + " is " + LogText.quoted(line)
                    + "; expected first,last,country or network,country. Of GeoLite2, use the MMDB edition");
        }
        if (range.isPresent() && EncodedText.hasBadBytes(range.get().place())) {
            throw new IOException(
                    "the place in line " + number + " has bytes that are not valid text; convert the file to UTF-8");
        }
        range.filter(known -> !Set.of("", "-", "ZZ").contains(known.place())).ifPresent(ranges::add);
        if (ranges.size() > MAX_RANGES) {
            throw tooLarge();
        }
    }

    private static Optional<Range> parse(List<String> cells, int line) {
        int column = !cells.isEmpty() && cells.get(0).contains("/") ? 1 : 2;
        if (cells.size() <= column || NUMBER.matcher(cells.get(column)).matches()) {
            return Optional.empty();
        }
        Bits first = bits(cells.get(0), IPAddress::getValue);
        Bits last = bits(cells.get(column - 1), IPAddress::getUpperValue);
        // A code in the next column is the country's: this one then has its name, or its continent.
        boolean isNext = cells.size() > column + 1
                && CODE.matcher(cells.get(column + 1)).matches()
                && (!CODE.matcher(cells.get(column)).matches() || cells.size() == DB_IP_CITY_COLUMNS);
        String place = cells.get(isNext ? column + 1 : column).strip().intern();
        return first == null || last == null || first.compareTo(last) > 0
                ? Optional.empty()
                : Optional.of(new Range(first, last, place, line));
    }

    private static @Nullable Bits bits(String cell, Function<IPAddress, BigInteger> end) {
        if (NUMBER.matcher(cell).matches()) {
            BigInteger number = new BigInteger(cell);
            return Bits.of(number, number.signum() > 0 && number.bitLength() <= Integer.SIZE);
        }
        IPAddress address = new IPAddressString(cell, RegionNames.STRICT).getAddress();
        return address == null ? null : Bits.of(end.apply(address.toPrefixBlock()), address.isIPv4());
    }

    @Override
    public Optional<Location> find(IPAddress address) {
        Bits bits = Bits.of(address.getValue(), address.isIPv4());
        int found = Collections.binarySearch(ranges, new Range(bits, bits, "", 0), ORDER);
        int index = found >= 0 ? found : -found - 2;
        return index >= 0 && bits.compareTo(ranges.get(index).last()) <= 0
                ? Optional.of(new Location(ranges.get(index).place(), false))
                : Optional.empty();
    }
}
