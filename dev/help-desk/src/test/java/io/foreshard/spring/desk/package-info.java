/** A help desk for {@code HelpDeskIT}. None of its classes knows Foreshard, and a user's name is the id of its tenant. */
@NullMarked
package io.foreshard.spring.desk;

import org.jspecify.annotations.NullMarked;
