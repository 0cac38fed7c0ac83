/**
 * What etcd knows of the stores' stamps, and the readings and changes of the map that an audit or a repair needs.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.recovery;

import org.jspecify.annotations.NullMarked;
