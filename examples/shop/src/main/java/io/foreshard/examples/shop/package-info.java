/**
 * A shop with pages for its customers: an application on its own tables, with the data source of Foreshard's starter.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.examples.shop;

import org.jspecify.annotations.NullMarked;
