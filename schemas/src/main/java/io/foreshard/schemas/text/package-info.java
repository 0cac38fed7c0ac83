/**
 * Turns the bytes of users' logs and records into text.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.schemas.text;

import org.jspecify.annotations.NullMarked;
