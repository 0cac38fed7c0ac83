/**
 * Reads a job's arguments, checks the cluster, and submits the job.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.submission;

import org.jspecify.annotations.NullMarked;
