@NullMarked
package io.foreshard.cli.inspect;

import org.jspecify.annotations.NullMarked;
