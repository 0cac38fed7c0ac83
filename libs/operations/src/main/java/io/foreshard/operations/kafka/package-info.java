/**
 * Reads topics, and asks the jobs through them.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.kafka;

import org.jspecify.annotations.NullMarked;
