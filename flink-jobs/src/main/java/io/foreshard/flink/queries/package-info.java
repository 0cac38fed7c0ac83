/**
 * What both jobs need to answer operators' queries about a customer, and to forget one.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.flink.queries;

import org.jspecify.annotations.NullMarked;
