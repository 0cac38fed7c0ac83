/**
 * The shard map: its entries and epochs in etcd, a sidecar's view of it, and the feed of its changes.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.shardmap;

import org.jspecify.annotations.NullMarked;
