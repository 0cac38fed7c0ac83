@NullMarked
package io.foreshard.executor.customers;

import org.jspecify.annotations.NullMarked;
