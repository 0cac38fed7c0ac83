/**
 * What etcd records while a customer gets a home or is erased, or a partition is evacuated.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.homes;

import org.jspecify.annotations.NullMarked;
