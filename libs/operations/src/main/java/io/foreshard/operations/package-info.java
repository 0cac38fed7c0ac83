/**
 * What operators can ask a deployment and do to it. {@link io.foreshard.operations.Operations} answers with immutable records, which hold both the figures
 * and the sentences, so that the command line, the HTTP API and the console show the same. All times in these records are clock times, also in a replay.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations;

import org.jspecify.annotations.NullMarked;
