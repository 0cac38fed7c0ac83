package io.foreshard.whatif.analyze;

import io.foreshard.logs.AccessMapping;
import io.foreshard.runtime.VisibleText;
import io.foreshard.whatif.AccessLog;
import java.util.List;
import java.util.Set;

/**
 * What is printed and plotted. The files get all results.
 *
 * @param customers empty for all
 * @param top how many of their items
 */
record Selection(Set<String> customers, int top) {

    /** @throws IllegalArgumentException if the log lacks one of the customers */
    static Selection of(List<String> names, int top, AccessLog log) {
        List<String> customers = names.stream().map(AccessMapping::customerId).toList();
        for (String customer : customers) {
            if (log.accesses().stream()
                    .noneMatch(access -> access.item().customerId().equals(customer))) {
                throw new IllegalArgumentException(
                        "--show " + VisibleText.of(customer) + ": the log has no such customer; its first one is "
                                + VisibleText.of(log.accesses().get(0).item().customerId()));
            }
        }
        return new Selection(Set.copyOf(customers), Math.max(top, customers.size()));
    }

    boolean includes(String customerId) {
        return customers.isEmpty() || customers.contains(customerId);
    }
}
