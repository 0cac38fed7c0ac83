/**
 * The sections of {@code foreshard.yaml}, as the immutable records that every process starts from. Their options drive the parsing, the defaults, the checks and
 * the reference page in the package {@code document}.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.configuration;

import org.jspecify.annotations.NullMarked;
