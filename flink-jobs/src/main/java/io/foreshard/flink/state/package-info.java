/**
 * Makes an operator's keyed state cheap: it keeps the most used entries unpacked in memory, compresses values, and visits customers in bounded steps.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.state;

import org.jspecify.annotations.NullMarked;
