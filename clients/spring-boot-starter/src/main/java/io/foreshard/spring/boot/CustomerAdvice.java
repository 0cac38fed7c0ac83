package io.foreshard.spring.boot;

import com.zaxxer.hikari.HikariDataSource;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.spring.FindCustomer;
import io.foreshard.spring.ForLocalCustomers;
import io.foreshard.spring.NewCustomer;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.expression.EvaluationContext;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Opens a scope around the methods that have {@link FindCustomer}, {@link NewCustomer} or {@link ForLocalCustomers}. Thread-safe. */
@SuppressWarnings("try") // a scope has an effect, though nothing refers to it
final class CustomerAdvice extends StaticMethodMatcherPointcut implements MethodInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerAdvice.class);

    private final Supplier<ForeshardDataSource> source;
    private final Supplier<ApplicationPools> pools;
    private final Map<Method, CustomerMethod> methods = new ConcurrentHashMap<>();

    /** Spring creates advice before the ordinary beans, so those are obtained at the first call. */
    CustomerAdvice(Supplier<ForeshardDataSource> source, Supplier<ApplicationPools> pools) {
        this.source = source;
        this.pools = pools;
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return CustomerMethod.of(AopUtils.getMostSpecificMethod(method, type)).isPresent();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = Objects.requireNonNull(call.getThis());
        CustomerMethod method = methods.computeIfAbsent(
                AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass()),
                specific -> CustomerMethod.of(specific).orElseThrow());
        if (method.isLocal()) {
            return proceedLocally(call);
        }
        EvaluationContext arguments = method.contextOf(target, call.getArguments());
        Optional<String> found = find(method, arguments);
        NewCustomer creation = method.creation();
        if (creation == null) {
            // If nobody has the value, any database gives the method the same answer.
            Optional<String> customer = found.or(source.get()::currentCustomer);
            return customer.isPresent() ? proceedFor(customer.get(), call) : proceedLocally(call);
        }
        if (found.isEmpty()) {
            return create(signUp(draw(creation)), call);
        }
        if (!creation.replacesFound()) {
            return refuse(found.get(), List.of(), call);
        }
        List<String> others = findOthers(method, found.get(), arguments);
        return others.isEmpty() ? create(found.get(), call) : refuse(found.get(), others, call);
    }

    private @Nullable Object create(String customer, MethodInvocation call) throws Throwable {
        try (var id = ReservedId.open(customer)) {
            return proceedFor(customer, call);
        }
    }

    /**
     * Lets the method refuse a duplicate with its own answer. It sees one partition, so it may have no objection and try to save. That fails and rolls
     * its transaction back, and it runs again for the next customer, unless the transaction is its caller's.
     */
    private @Nullable Object refuse(String customer, List<String> others, MethodInvocation call) throws Throwable {
        ReservedId id = ReservedId.open(null);
        try (id) {
            return proceedFor(customer, ((ProxyMethodInvocation) call).invocableClone());
        } catch (Exception e) {
            if (!id.hasRefusedSave()
                    || others.isEmpty()
                    || TransactionSynchronizationManager.isSynchronizationActive()) {
                throw e;
            }
        }
        return refuseInNewSession(others, call);
    }

    /** With {@code spring.jpa.open-in-view}, the request's session keeps the first customer's connection. */
    private @Nullable Object refuseInNewSession(List<String> customers, MethodInvocation call) throws Throwable {
        Map<Object, Object> sessions = Map.copyOf(TransactionSynchronizationManager.getResourceMap());
        sessions.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
        try {
            return refuse(customers.get(0), customers.subList(1, customers.size()), call);
        } finally {
            sessions.forEach(TransactionSynchronizationManager::bindResource);
        }
    }

    private @Nullable Object proceedFor(String customer, MethodInvocation call) throws Throwable {
        try (var scope = source.get().customer(customer)) {
            return call.proceed();
        }
    }

    private @Nullable Object proceedLocally(MethodInvocation call) throws Throwable {
        try (var scope = source.get().localCustomers()) {
            return call.proceed();
        }
    }

    private Optional<String> find(CustomerMethod method, EvaluationContext arguments) {
        try {
            return method.find(source.get(), arguments);
        } catch (SQLException e) {
            throw translated("the customer could not be looked up", e);
        }
    }

    private List<String> findOthers(CustomerMethod method, String found, EvaluationContext arguments) {
        try {
            return method.findOthers(found, source.get(), arguments);
        } catch (SQLException e) {
            throw translated("duplicates of a new customer could not be looked up", e);
        }
    }

    private String draw(NewCustomer creation) {
        IdField field = IdField.of(creation.value());
        HikariDataSource regional = pools.get()
                .regional()
                .orElseThrow(() -> new IllegalStateException(
                        "@NewCustomer draws its ids in this region's database: set spring.datasource.url"));
        try (Connection connection = regional.getConnection()) {
            connection.setAutoCommit(true);
            return field.draw(connection);
        } catch (SQLException e) {
            throw translated("no id could be drawn for a new customer", e);
        }
    }

    /** While a sign-up waits, the first rows can go to the present home: the sign-up moves them along, or the fence refuses them. */
    private String signUp(String customer) {
        try {
            var _ = source.get().signUp(customer);
        } catch (SQLTransientException e) {
            LOG.warn("a new customer may start in the adopted partition, because its sign-up has not finished", e);
        } catch (SQLException e) {
            throw translated("the sign-up was refused", e);
        }
        return customer;
    }

    private static RuntimeException translated(String what, SQLException cause) {
        String message = what + ": " + cause.getMessage();
        return cause instanceof SQLTransientException
                ? new TransientDataAccessResourceException(message, cause)
                : new InvalidDataAccessResourceUsageException(message, cause);
    }
}
