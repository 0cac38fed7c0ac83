/**
 * The jobs' sources and sinks in Kafka, with watermarks, dead letters and the counts of each region's log.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.topics;

import org.jspecify.annotations.NullMarked;
