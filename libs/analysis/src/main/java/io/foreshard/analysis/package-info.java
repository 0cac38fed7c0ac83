/**
 * What the analyzer does with the accesses of one item: when it looks at the item, and which records it publishes. The package knows nothing of Flink, so that the
 * job and {@code foreshard analyze} give the same results.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.analysis;

import org.jspecify.annotations.NullMarked;
