@NullMarked
package io.foreshard.controlplane.migrations;

import org.jspecify.annotations.NullMarked;
