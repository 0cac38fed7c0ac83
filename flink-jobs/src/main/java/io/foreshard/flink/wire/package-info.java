/**
 * How values are serialized between the operators and in their state. Savepoints name the classes of snapshots and codecs, so these must not move.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.wire;

import org.jspecify.annotations.NullMarked;
