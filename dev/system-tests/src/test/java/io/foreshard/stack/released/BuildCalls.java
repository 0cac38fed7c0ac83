package io.foreshard.stack.released;

import io.foreshard.cli.Foreshard;
import io.foreshard.jdbc.ForeshardDataSource;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Calls the command line and the data source of whichever {@link Build} has loaded this class. It may therefore use only what release 0.3 has, and
 * takes and returns only types of the JDK.
 */
@SuppressWarnings("try") // A scope is used by being open.
public final class BuildCalls implements BiFunction<String, List<String>, List<String>> {

    /** Kafka's clients find their classes through the thread's loader. */
    @Override
    public List<String> apply(String program, List<String> arguments) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(BuildCalls.class.getClassLoader());
        try {
            return program.equals("foreshard")
                    ? foreshard(arguments)
                    : List.of(application(program, arguments.get(0), arguments.subList(1, arguments.size())));
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static List<String> foreshard(List<String> arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Foreshard.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
        return List.of(Integer.toString(exitCode), out.toString(), err.toString());
    }

    private static String application(String name, String sidecar, List<String> customers) {
        try (ForeshardDataSource shop = ForeshardDataSource.builder(sidecar, "shop")
                .user("foreshard", "")
                .maximumWait(Duration.ofMinutes(1))
                .build()) {
            return switch (name) {
                case "credit" -> credit(shop, customers.get(0));
                case "transfer" -> transfer(shop, customers.get(0), customers.get(1));
                case "sign-up" -> "home " + shop.signUp(customers.get(0)).partition();
                case "connect-without-scope" -> {
                    shop.getConnection().close();
                    yield "connected";
                }
                default -> throw new IllegalArgumentException("there is no application " + name);
            };
        } catch (SQLException refused) {
            return "SQLSTATE " + refused.getSQLState();
        }
    }

    private static String credit(ForeshardDataSource shop, String customer) throws SQLException {
        try (var scope = shop.customer(customer);
                Connection connection = shop.getConnection()) {
            return "credited " + book(connection, customer, 1);
        }
    }

    /** This program is mistaken: it keeps the payer's connection in the payee's scope. */
    private static String transfer(ForeshardDataSource shop, String payer, String payee) throws SQLException {
        try (var outer = shop.customer(payer);
                Connection connection = shop.getConnection()) {
            connection.setAutoCommit(false);
            int debited = book(connection, payer, -1);
            int credited;
            try (var inner = shop.customer(payee)) {
                credited = book(connection, payee, 1);
            }
            connection.commit();
            return "debited " + debited + ", credited " + credited;
        }
    }

    private static int book(Connection connection, String customer, int amount) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE customers SET balance = balance + ? WHERE id = ?")) {
            update.setInt(1, amount);
            update.setString(2, customer);
            return update.executeUpdate();
        }
    }
}
