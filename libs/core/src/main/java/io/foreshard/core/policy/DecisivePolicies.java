package io.foreshard.core.policy;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Maps the customers that one policy names, for all their items, to that policy, as a shortcut for {@link PolicyIndex}. It is a hash table with linear
 * probing, in two flat arrays.
 *
 * <p>Among many customers, a look-up spends its time waiting for memory. A {@code HashMap} visits a node, a string, its bytes and the value, one after
 * another. Here the hash code gives the places of both the id and the policy, so the processor can fetch them together.
 *
 * <p>It leaves out ids that are longer than {@link #MAX_ID_LENGTH} or are not Latin-1. A removed customer keeps its slot until the next rebuild, so the size
 * is bounded by the most customers that it held at one time. Any number of threads may read it while none changes it.
 */
final class DecisivePolicies {

    /** Every slot is as wide as the longest id. This admits a SHA-256 hash in hexadecimal. */
    private static final int MAX_ID_LENGTH = 64;

    private static final int MAX_LATIN_1 = 0xff;
    private static final int MIN_SLOTS = 16;

    /** Replaces the length of a removed id, so that it matches nothing, and probing continues past it. */
    private static final byte REMOVED = -1;

    /** 2^32 divided by the golden ratio. It spreads the similar hash codes of consecutive ids (Knuth's multiplicative hashing). */
    private static final int SPREAD = 0x9E3779B9;

    /** The policy of each slot, or null if the slot is free. At least half of them are free. */
    private @Nullable OperatorPolicy[] policies = new OperatorPolicy[MIN_SLOTS];

    /** Each slot has {@link #width} bytes here: the length of its id, and then the id. */
    private byte[] ids = new byte[MIN_SLOTS];

    private int width = 1;
    private int usedSlots;
    private int customers;

    @Nullable
    OperatorPolicy get(String customer) {
        return customer.length() < width ? policies[slotOf(customer)] : null;
    }

    /** Adds or replaces the customer's policy, unless the id does not fit. */
    void put(String customer, OperatorPolicy policy) {
        if (customer.length() > MAX_ID_LENGTH || customer.chars().anyMatch(c -> c > MAX_LATIN_1)) {
            return;
        }
        if (customer.length() >= width || 2 * usedSlots >= policies.length) {
            rebuild(Math.max(width, customer.length() + 1));
        }
        store(customer, policy);
    }

    void remove(String customer) {
        if (get(customer) != null) {
            ids[slotOf(customer) * width] = REMOVED;
            customers--;
        }
    }

    int slots() {
        return policies.length;
    }

    /** Returns the customer's slot, or the free one that it would get. */
    private int slotOf(String customer) {
        int mask = policies.length - 1;
        int slot = (customer.hashCode() * SPREAD) >>> Integer.numberOfLeadingZeros(mask);
        while (policies[slot] != null && !holds(slot, customer)) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    /** Compares from the end, because ids often begin alike. */
    private boolean holds(int slot, String customer) {
        int start = slot * width;
        int left = customer.length();
        if (ids[start] != left) {
            return false;
        }
        while (left > 0 && (ids[start + left] & MAX_LATIN_1) == customer.charAt(left - 1)) {
            left--;
        }
        return left == 0;
    }

    private void store(String customer, OperatorPolicy policy) {
        int slot = slotOf(customer);
        if (policies[slot] == null) {
            byte[] id = customer.getBytes(StandardCharsets.ISO_8859_1);
            ids[slot * width] = (byte) id.length;
            System.arraycopy(id, 0, ids, slot * width + 1, id.length);
            usedSlots++;
            customers++;
        }
        policies[slot] = policy;
    }

    /** Drops the removed customers, and gives each of the others between three and six slots. */
    private void rebuild(int newWidth) {
        var oldPolicies = policies;
        byte[] oldIds = ids;
        int oldWidth = width;
        policies = new OperatorPolicy[Math.max(MIN_SLOTS, Integer.highestOneBit(6 * customers))];
        ids = new byte[Math.multiplyExact(policies.length, newWidth)];
        width = newWidth;
        usedSlots = 0;
        customers = 0;
        for (int slot = 0; slot < oldPolicies.length; slot++) {
            OperatorPolicy policy = oldPolicies[slot];
            int start = slot * oldWidth;
            if (policy != null && oldIds[start] != REMOVED) {
                store(new String(oldIds, start + 1, oldIds[start], StandardCharsets.ISO_8859_1), policy);
            }
        }
    }
}
