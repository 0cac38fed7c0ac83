@NullMarked
package io.foreshard.controlplane.members;

import org.jspecify.annotations.NullMarked;
