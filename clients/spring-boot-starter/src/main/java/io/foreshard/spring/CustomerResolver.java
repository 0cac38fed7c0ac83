package io.foreshard.spring;

import jakarta.servlet.http.HttpServletRequest;
import java.sql.SQLException;
import java.util.Optional;

/** A bean of this type names the customer of a request. It is asked after Spring Security's filters, and before the entries of {@code foreshard.customer-from}. */
@FunctionalInterface
public interface CustomerResolver {

    /**
     * Returns the customer, or nothing if the request does not name one in this way.
     *
     * @throws SQLException if a look-up fails; for a transient one, the request is answered with 503
     */
    Optional<String> customerOf(HttpServletRequest request) throws SQLException;
}
