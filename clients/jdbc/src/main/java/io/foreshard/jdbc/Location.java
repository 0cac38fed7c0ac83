package io.foreshard.jdbc;

/**
 * A customer's home and how to connect to it. Immutable.
 *
 * @param tls whether Foreshard's services reach the partition with verified TLS
 */
record Location(Home home, boolean tls) {

    String partition() {
        return home.partition();
    }

    long epoch() {
        return home.epoch();
    }

    /** The same for all locations that can share a connection. */
    String server() {
        return tls ? home.jdbcUrl() + " with TLS" : home.jdbcUrl();
    }

    Location withEpoch(long epoch) {
        return new Location(home.withEpoch(epoch), tls);
    }
}
