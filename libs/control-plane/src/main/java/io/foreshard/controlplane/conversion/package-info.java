/**
 * What the numbered steps of {@code foreshard init} read and write in etcd. Nothing else uses it.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.conversion;

import org.jspecify.annotations.NullMarked;
