/**
 * The pure state machine that changes where a customer's items are created, for first homes and handovers alike.
 *
 * <p>A sidecar learns from the store that a customer is new. It marks a write that goes to the home by the default rule as "only for a known customer", and
 * the store checks that in the same call. Once the customer is assigned, other stores redirect to the home by the default rule, which redirects further. A
 * cached answer that an item was never written is trusted for the staleness bound only, because its first write may be in the change log of another home.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.homes;

import org.jspecify.annotations.NullMarked;
