package io.foreshard.spring.desk;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.slf4j.MDC;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Names the tenant for row-level security whenever a connection is taken. */
final class TenantDataSource extends DelegatingDataSource {

    static final String TENANT = "tenant";

    TenantDataSource(DataSource source) {
        super(source);
    }

    /** Asking Spring Security here would load the session, which needs a connection itself. */
    static String currentTenant() {
        return Objects.toString(MDC.get(TENANT), "");
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        try (PreparedStatement set = connection.prepareStatement("SELECT set_config('app.tenant', ?, false)")) {
            set.setString(1, currentTenant());
            set.execute();
            if (!connection.getAutoCommit()) {
                connection.commit(); // a later rollback would bring the last borrower's tenant back
            }
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        return connection;
    }
}
