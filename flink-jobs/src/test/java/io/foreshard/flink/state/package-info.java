@NullUnmarked
package io.foreshard.flink.state;

import org.jspecify.annotations.NullUnmarked;
