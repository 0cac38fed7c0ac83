@NullMarked
package io.foreshard.benchmarks.cost;

import org.jspecify.annotations.NullMarked;
