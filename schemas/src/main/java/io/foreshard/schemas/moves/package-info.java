/**
 * The rules for the outcome of a migration, which its writers, its readers and the decoder of stored records share.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.schemas.moves;

import org.jspecify.annotations.NullMarked;
