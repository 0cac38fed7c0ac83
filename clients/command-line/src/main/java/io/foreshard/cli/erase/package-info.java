/**
 * The command that erases a customer.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.cli.erase;

import org.jspecify.annotations.NullMarked;
