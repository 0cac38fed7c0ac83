/**
 * The decoder of stored records. A topic cannot be rewritten, so it holds records from before a field existed, with the fact in a header, an id or a text.
 * Only this package knows those conventions.
 *
 * <p>This package is internal.
 */
@NullMarked
package io.foreshard.schemas.upgrade;

import org.jspecify.annotations.NullMarked;
