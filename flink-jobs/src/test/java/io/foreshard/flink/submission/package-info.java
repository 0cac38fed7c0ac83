@NullUnmarked
package io.foreshard.flink.submission;

import org.jspecify.annotations.NullUnmarked;
