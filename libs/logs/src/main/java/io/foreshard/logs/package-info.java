/**
 * Turns the records of users' own access logs into accesses. A {@link io.foreshard.logs.LineFormat} splits a line into named fields,
 * {@link io.foreshard.logs.LogRecords} finds the records of a batch, and the
 * {@link io.foreshard.logs.AccessMapping} picks customer, item, time and region from them. The analyzer does this through
 * {@link io.foreshard.logs.AccessRecords}; what-if does the same for the lines of files.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.logs;

import org.jspecify.annotations.NullMarked;
