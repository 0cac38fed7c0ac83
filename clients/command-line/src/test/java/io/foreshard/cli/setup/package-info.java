@NullMarked
package io.foreshard.cli.setup;

import org.jspecify.annotations.NullMarked;
