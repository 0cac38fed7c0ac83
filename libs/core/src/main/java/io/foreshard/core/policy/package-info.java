/**
 * Placement policies: which one applies to an item, which homes it allows, and which version counts when etcd, the topic and a process hold different ones.
 * The protocols here also keep the stores' snapshots of the policies, and decide when a process knows the policies well enough.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.policy;

import org.jspecify.annotations.NullMarked;
