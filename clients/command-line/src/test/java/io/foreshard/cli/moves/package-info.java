@NullMarked
package io.foreshard.cli.moves;

import org.jspecify.annotations.NullMarked;
