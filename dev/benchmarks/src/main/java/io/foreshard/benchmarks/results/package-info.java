/** Renews the published results. This package is internal. */
@NullMarked
package io.foreshard.benchmarks.results;

import org.jspecify.annotations.NullMarked;
