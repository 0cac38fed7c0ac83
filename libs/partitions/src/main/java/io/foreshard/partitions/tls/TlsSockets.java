package io.foreshard.partitions.tls;

import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.tls.ClientTls;
import java.io.IOException;
import java.net.Socket;
import java.util.Properties;
import javax.net.ssl.SSLSocketFactory;
import org.postgresql.ssl.WrappedFactory;

/** Turns the sockets of the drivers of PostgreSQL and Redis into those of {@link ClientTls}. Thread-safe. */
public final class TlsSockets extends WrappedFactory {

    private final TlsConfiguration files;

    public TlsSockets(TlsConfiguration files) {
        this.files = files;
        this.factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
    }

    /** Called by PostgreSQL's driver with the properties of a connection, which have the names that libpq gives them. */
    public TlsSockets(Properties connection) {
        this(new TlsConfiguration(
                true,
                connection.getProperty("sslrootcert"),
                connection.getProperty("sslcert"),
                connection.getProperty("sslkey")));
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean close) throws IOException {
        return ClientTls.context(files).getSocketFactory().createSocket(plain, host, port, close);
    }
}
