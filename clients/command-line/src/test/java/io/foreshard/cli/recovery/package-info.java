@NullMarked
package io.foreshard.cli.recovery;

import org.jspecify.annotations.NullMarked;
