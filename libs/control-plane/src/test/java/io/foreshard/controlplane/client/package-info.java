@NullMarked
package io.foreshard.controlplane.client;

import org.jspecify.annotations.NullMarked;
