package io.foreshard.whatif.files;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds out whether a value changes between the records of one customer. Not thread-safe. */
public final class Variation {

    /** Fewer repetitions of a value may be chance. */
    private static final int MIN_REPETITIONS = 5;

    private final Map<String, Object> firstValues = new HashMap<>();
    private final Set<String> returning = new HashSet<>();
    private final Set<String> changing = new HashSet<>();
    private long repetitions;

    public void add(String customer, Object value) {
        Object first = firstValues.putIfAbsent(customer, value);
        if (first != null) {
            repetitions++;
            returning.add(customer);
            if (!first.equals(value)) {
                changing.add(customer);
            }
        }
    }

    /** Whether the value changes for at most a tenth of the customers that have several records. */
    public boolean isRare() {
        return repetitions >= MIN_REPETITIONS && changing.size() * 10L <= returning.size();
    }

    /** Whether the value changes for no customer, although there was occasion. */
    public boolean isAbsent() {
        return isRare() && changing.isEmpty();
    }

    public boolean hasReturningCustomer() {
        return repetitions > 0;
    }
}
