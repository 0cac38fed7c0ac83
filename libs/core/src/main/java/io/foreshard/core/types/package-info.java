/**
 * How Redis' types are kept as the elements of a collection. A hash has an element for each field, and a set has one with an empty value for each member. A sorted
 * set has the member as the name and its {@link io.foreshard.core.types.Scores score} as the value. A list has its entries as values, under
 * {@link io.foreshard.core.types.Positions positions}. These encodings are part of the stored data and must not change.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.types;

import org.jspecify.annotations.NullMarked;
