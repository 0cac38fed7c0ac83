@NullMarked
package io.foreshard.controlplane.homes;

import org.jspecify.annotations.NullMarked;
