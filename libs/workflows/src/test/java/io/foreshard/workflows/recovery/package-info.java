@NullMarked
package io.foreshard.workflows.recovery;

import org.jspecify.annotations.NullMarked;
