/**
 * Keeps the placement policies the same in etcd, in their topic, in the processes and in the fences of table groups.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.policies;

import org.jspecify.annotations.NullMarked;
