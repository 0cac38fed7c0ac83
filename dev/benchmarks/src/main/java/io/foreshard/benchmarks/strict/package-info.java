/**
 * The requests that no cache can answer: through a sidecar, beside a plain proxy and the stores themselves.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.benchmarks.strict;

import org.jspecify.annotations.NullMarked;
