package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.spring.CustomerResolver;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.CallableProcessingInterceptor;
import org.springframework.web.context.request.async.WebAsyncUtils;

/**
 * Opens the customer's scope for a request. It begins no transaction and touches neither body nor response, so those behave as without Foreshard.
 * Thread-safe.
 */
final class CustomerFilter implements Filter {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerFilter.class);

    /** This attribute keeps the customer for the request's later dispatches: that of an asynchronous result, and that of an error page. */
    private static final String CUSTOMER = CustomerFilter.class.getName();

    private final ForeshardDataSource source;
    private final List<CustomerResolver> resolvers;

    CustomerFilter(ForeshardDataSource source, List<CustomerResolver> resolvers) {
        this.source = source;
        this.resolvers = resolvers;
    }

    @Override
    @SuppressWarnings("try") // the scope has an effect, though nothing refers to it
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request.getDispatcherType() == DispatcherType.REQUEST
                && !admit((HttpServletRequest) request, (HttpServletResponse) response)) {
            return;
        }
        if (request.getAttribute(CUSTOMER) instanceof String customer) {
            WebAsyncUtils.getAsyncManager(request).registerCallableInterceptor(CUSTOMER, new CallableScope(customer));
            try (var scope = source.customer(customer)) {
                chain.doFilter(request, response);
            }
        } else if (namesUnknownCustomer((HttpServletRequest) request)) {
            try (var scope = source.localCustomers()) {
                chain.doFilter(request, response);
            }
        } else {
            chain.doFilter(request, response);
        }
    }

    /** If nobody has the value in a header or the path, any database gives the application the same answer, such as a 404. */
    private boolean namesUnknownCustomer(HttpServletRequest request) {
        return resolvers.stream()
                .anyMatch(resolver -> resolver instanceof OriginResolver origin && origin.looksUpInput(request));
    }

    /** Notes the request's customer, and returns false if it has answered the request instead. */
    private boolean admit(HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        try {
            Optional<String> customer = resolve(request);
            if (customer.filter(id -> id.isEmpty() || id.contains(":")).isPresent()) {
                return refuse(response, HttpServletResponse.SC_BAD_REQUEST, "expected a customer's id without a colon");
            }
            customer.ifPresent(id -> request.setAttribute(CUSTOMER, id));
            return true;
        } catch (SQLTransientException e) {
            LOG.warn("a request is answered with 503: {}", e.getMessage());
            response.setHeader("Retry-After", "1");
            return refuse(
                    response,
                    HttpServletResponse.SC_SERVICE_UNAVAILABLE,
                    "the customer could not be looked up; try again");
        } catch (SQLException e) {
            throw new ServletException(e);
        }
    }

    /** A failure ends the search, because a later entry may name another customer. */
    private Optional<String> resolve(HttpServletRequest request) throws SQLException {
        for (CustomerResolver resolver : resolvers) {
            Optional<String> customer = resolver.customerOf(request);
            if (customer.isPresent()) {
                return customer;
            }
        }
        return Optional.empty();
    }

    /** The application's error page may need a login, and would then turn the status into 401. */
    private static boolean refuse(HttpServletResponse response, int status, String reason) throws IOException {
        response.setStatus(status);
        response.setContentType("text/plain");
        response.getWriter().println(reason);
        return false;
    }

    /** Spring MVC calls both methods on the thread that runs a controller's callable or streamed body, whichever executor the application has. */
    private final class CallableScope implements CallableProcessingInterceptor {

        private final String customer;
        private ForeshardDataSource.Scope scope = () -> {};

        CallableScope(String customer) {
            this.customer = customer;
        }

        @Override
        public <T> void preProcess(NativeWebRequest request, Callable<T> task) {
            scope = source.customer(customer);
        }

        @Override
        public <T> void postProcess(NativeWebRequest request, Callable<T> task, @Nullable Object result) {
            scope.close();
        }
    }
}
