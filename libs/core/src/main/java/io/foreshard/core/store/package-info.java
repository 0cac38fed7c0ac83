/**
 * The contract of a partition store: owner records, fences, mutations, receipts, the change log. It lives in core, and not beside
 * the real stores, because the model store of the simulation keeps the very same contract.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.store;

import org.jspecify.annotations.NullMarked;
