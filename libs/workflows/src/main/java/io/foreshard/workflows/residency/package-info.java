/**
 * Finds data that has to leave its partition, says where it can go, and builds the requests for that.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.residency;

import org.jspecify.annotations.NullMarked;
