/**
 * Reads and checks {@code foreshard.yaml}, and writes the reference page of its options.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.configuration.document;

import org.jspecify.annotations.NullMarked;
