@NullMarked
package io.foreshard.controlplane.controls;

import org.jspecify.annotations.NullMarked;
