/**
 * Erases a customer from the stores and from etcd.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.erasure;

import org.jspecify.annotations.NullMarked;
