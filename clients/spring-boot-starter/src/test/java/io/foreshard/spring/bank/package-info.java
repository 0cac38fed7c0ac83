/** The application of docs/guides/spring.md, with JPA, Liquibase and tokens. SignUpIT runs it in two regions. */
@NullMarked
package io.foreshard.spring.bank;

import org.jspecify.annotations.NullMarked;
