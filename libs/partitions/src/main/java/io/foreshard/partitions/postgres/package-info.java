/**
 * A partition store in PostgreSQL 13 or later.
 *
 * <p>A batch of writes is one call of {@code apply_batch}, which checks who owns each item, logs the changes of tracked items, and stores the receipt. In
 * general a write takes several statements. Most are simple and share one, which is safe because it does only what certainly succeeds.
 *
 * <p>An executor counts a store's items, and a sidecar erases expired values. An index or a counter for these jobs would slow every write, so they read
 * the table, but only when {@code PostgresChangeMark} shows a change or a value is due to expire. A busy store changes all the time, so both jobs rest
 * between their passes. Both also run once per hour, in case a change was missed. An expired value may count in the size until it is erased.
 *
 * <p>{@code PostgresSettings} explains why a store's sessions turn sequential scans and JIT off. In the sessions of an application, the fence of a table
 * group makes both settings only while it looks a customer up.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.partitions.postgres;

import org.jspecify.annotations.NullMarked;
