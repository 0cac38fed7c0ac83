package io.foreshard.stack.upgrade;

import java.util.Arrays;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The releases that an upgrade can start from. {@code docs/reference/compatibility.md} lists them with their commits. */
enum EarlierRelease {
    V0_1("0.1", "a7bbff4", false),
    V0_2("0.2", "c5d631fc", true),
    V0_3("0.3", "1e61c825", true),
    V0_4("0.4", "f496ee08", true),
    V0_5("0.5", "62b9b5c7", true);

    private final String number;
    private final String commit;
    private final boolean tablesAndPolicies;

    EarlierRelease(String number, String commit, boolean tablesAndPolicies) {
        this.number = number;
        this.commit = commit;
        this.tablesAndPolicies = tablesAndPolicies;
    }

    static EarlierRelease latest() {
        return values()[values().length - 1];
    }

    /** Returns whether the release moves table groups and enforces placement policies. */
    boolean hasTablesAndPolicies() {
        return tablesAndPolicies;
    }

    /** Returns the release's number. */
    @Override
    public String toString() {
        return number;
    }

    /** Finds a release by its number or its commit. */
    static final class Converter implements ITypeConverter<EarlierRelease> {

        @Override
        public EarlierRelease convert(String name) {
            return Arrays.stream(values())
                    .filter(release -> release.number.equals(name) || release.commit.equalsIgnoreCase(name))
                    .findAny()
                    .orElseThrow(() ->
                            new TypeConversionException("expected one of the releases " + Arrays.toString(values())));
        }
    }
}
