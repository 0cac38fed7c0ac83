/**
 * The connection to etcd, the layout of its keys, and the watches and leases that the other packages build on.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.client;

import org.jspecify.annotations.NullMarked;
