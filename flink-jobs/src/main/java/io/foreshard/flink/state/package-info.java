/**
 * Keeps the most used entries of an operator's keyed state unpacked in memory.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.state;

import org.jspecify.annotations.NullMarked;
