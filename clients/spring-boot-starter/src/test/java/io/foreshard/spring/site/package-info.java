/** The site that SpringSiteIT runs with and without Foreshard. */
@NullMarked
package io.foreshard.spring.site;

import org.jspecify.annotations.NullMarked;
