@NullMarked
package io.foreshard.controlplane.shardmap;

import org.jspecify.annotations.NullMarked;
