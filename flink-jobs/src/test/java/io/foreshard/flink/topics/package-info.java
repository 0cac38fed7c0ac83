@NullUnmarked
package io.foreshard.flink.topics;

import org.jspecify.annotations.NullUnmarked;
