@NullMarked
package io.foreshard.cli.tables;

import org.jspecify.annotations.NullMarked;
