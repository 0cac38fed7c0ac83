package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.spring.FindCustomer;
import io.foreshard.spring.ForLocalCustomers;
import io.foreshard.spring.NewCustomer;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/** What the annotations of one method say about its customer. Immutable. */
record CustomerMethod(
        Method method, List<Clue> clues, @Nullable NewCustomer creation, boolean isLocal) {

    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();
    private static final Pattern BUILT_IN_VARIABLE = Pattern.compile("[ap]\\d+|this|root");

    /** @param column empty if the value is the customer */
    record Clue(String column, Expression value) {}

    /** Returns nothing for a method without the annotations, and throws if they cannot work. */
    static Optional<CustomerMethod> of(Method method) {
        List<Clue> clues = AnnotatedElementUtils.findMergedRepeatableAnnotations(method, FindCustomer.class).stream()
                .map(find -> new Clue(find.column(), parse(find.value(), method)))
                .toList();
        NewCustomer creation = AnnotatedElementUtils.findMergedAnnotation(method, NewCustomer.class);
        boolean isLocal = AnnotatedElementUtils.hasAnnotation(method, ForLocalCustomers.class);
        boolean hasCustomer = !clues.isEmpty() || creation != null;
        if (isLocal && hasCustomer) {
            throw new IllegalStateException(method + " has @ForLocalCustomers beside @FindCustomer or @NewCustomer:"
                    + " it works either for the local customers or for one");
        }
        return isLocal || hasCustomer
                ? Optional.of(new CustomerMethod(method, clues, creation, isLocal))
                : Optional.empty();
    }

    private static Expression parse(String text, Method method) {
        SpelExpression expression = new SpelExpressionParser().parseRaw(text);
        checkVariables(expression.getAST(), method);
        return expression;
    }

    /** An unknown variable would be null, and the method would then work only for the customers of this region. */
    private static void checkVariables(SpelNode node, Method method) {
        if (node instanceof VariableReference) {
            String name = node.toStringAST().substring(1);
            List<String> names = List.of(Objects.requireNonNullElse(NAMES.getParameterNames(method), new String[0]));
            if (!names.contains(name) && !BUILT_IN_VARIABLE.matcher(name).matches()) {
                throw new IllegalStateException("@FindCustomer of " + method + " names #" + name
                        + ": expected one of the parameters " + names + ", or a position such as #p0");
            }
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            checkVariables(node.getChild(i), method);
        }
    }

    /**
     * While a partition is down, the look-up of each value that the others lack fails. A login by name or address must still find the customers who are
     * reachable, so a failure counts only if no later clue finds one.
     */
    Optional<String> find(ForeshardDataSource source, EvaluationContext context) throws SQLException {
        SQLException failure = null;
        for (Clue clue : clues) {
            try {
                Optional<String> customer = follow(clue, context, source);
                if (customer.isPresent()) {
                    return customer;
                }
            } catch (SQLTransientException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    /**
     * The method's own check for duplicates sees one partition. After deleting the customer who has its name, it would therefore take the address of
     * another one who lives elsewhere. So every clue must be answered before a replacement.
     */
    List<String> findOthers(String found, ForeshardDataSource source, EvaluationContext context) throws SQLException {
        Set<String> others = new LinkedHashSet<>();
        for (Clue clue : clues) {
            follow(clue, context, source).ifPresent(others::add);
        }
        others.remove(found);
        return List.copyOf(others);
    }

    EvaluationContext contextOf(Object target, Object[] arguments) {
        return new MethodBasedEvaluationContext(target, method, arguments, NAMES);
    }

    private Optional<String> follow(Clue clue, EvaluationContext context, ForeshardDataSource source)
            throws SQLException {
        String value = Objects.toString(clue.value().getValue(context), "");
        if (value.isEmpty()) {
            return Optional.empty();
        }
        if (clue.column().isEmpty()) {
            return Optional.of(value).filter(id -> !id.contains(":")); // No customer has such an id.
        }
        // Many applications trim a name before they use it, and Java's two methods for that remove different
        // characters.
        for (String spelling :
                Stream.of(value, value.trim(), value.strip()).distinct().toList()) {
            Optional<String> customer = lookUp(clue.column(), spelling, source);
            if (customer.isPresent()) {
                return customer;
            }
        }
        return Optional.empty();
    }

    private Optional<String> lookUp(String column, String value, ForeshardDataSource source) throws SQLException {
        return creation == null ? source.find(column, value) : source.findFresh(column, value);
    }
}
