package io.foreshard.jdbc;

/** The part of a thread's work that is for one customer. It belongs to that thread. */
final class CustomerScope {

    private final String customer;
    private boolean hasConnection;

    CustomerScope(String customer) {
        this.customer = customer;
    }

    String customer() {
        return customer;
    }

    void connectionObtained() {
        hasConnection = true;
    }

    /** Whether the thread has obtained a connection for the customer inside this scope. */
    boolean hasConnection() {
        return hasConnection;
    }
}
