@NullMarked
package io.foreshard.workflows.homes;

import org.jspecify.annotations.NullMarked;
