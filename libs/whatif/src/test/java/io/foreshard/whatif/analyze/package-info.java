@NullMarked
package io.foreshard.whatif.analyze;

import org.jspecify.annotations.NullMarked;
