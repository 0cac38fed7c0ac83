/**
 * Reads the files of a replay as people have them. {@link io.foreshard.whatif.files.LogFiles} finds out what kind of file it has, guesses what the
 * user's mapping leaves open, and passes on the accesses that the mapping makes of its records.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.whatif.files;

import org.jspecify.annotations.NullMarked;
