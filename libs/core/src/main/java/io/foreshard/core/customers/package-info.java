/**
 * What a store does for the migration of a whole customer. The rules are written once, in {@link io.foreshard.core.customers.CustomerRules}, and a store only
 * compares and swaps the customer's record.
 *
 * <p>The keys travel in passes. Pass 0 has all keys, and each later one those that were written since the one before began. The target keeps the position
 * that it has reached, and takes only the page that continues there. No page can therefore be lost, repeated or overtaken, whichever executor sends it.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.customers;

import org.jspecify.annotations.NullMarked;
