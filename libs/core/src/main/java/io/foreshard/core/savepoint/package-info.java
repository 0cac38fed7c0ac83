/**
 * Turns the bytes in which earlier releases stored the core's models into those of today. The models themselves read and write one format, and never use this
 * package. The jobs call it wherever they read their state, because a savepoint keeps an item in its old bytes until the item is written again.
 *
 * <p>Each {@code toPresent} looks at the version in the first byte, and returns bytes that need no conversion as they are. So it also leaves an unknown version
 * to the model, which refuses it. When a format changes, its class here gets a further step, as does every class that copies that part with the model's reader.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.savepoint;

import org.jspecify.annotations.NullMarked;
