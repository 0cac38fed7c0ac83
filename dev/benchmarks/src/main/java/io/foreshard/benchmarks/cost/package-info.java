/**
 * What a request costs each process, under a workload like that of production.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.benchmarks.cost;

import org.jspecify.annotations.NullMarked;
