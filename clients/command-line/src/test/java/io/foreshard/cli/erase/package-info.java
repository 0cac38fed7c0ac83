@NullMarked
package io.foreshard.cli.erase;

import org.jspecify.annotations.NullMarked;
