@NullMarked
package io.foreshard.operations.ledger;

import org.jspecify.annotations.NullMarked;
