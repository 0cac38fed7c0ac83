package io.foreshard.spring.desk;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;

/** Names the tenant for row-level security whenever a connection is taken. */
final class TenantDataSource extends DelegatingDataSource {

    TenantDataSource(DataSource source) {
        super(source);
    }

    static String currentTenant() {
        Authentication login = SecurityContextHolder.getContext().getAuthentication();
        return login == null ? "" : login.getName();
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
