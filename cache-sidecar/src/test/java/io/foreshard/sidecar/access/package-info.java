@NullMarked
package io.foreshard.sidecar.access;

import org.jspecify.annotations.NullMarked;
