/**
 * Answers whether the servers, the processes, the jobs and the logs are healthy.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.status;

import org.jspecify.annotations.NullMarked;
