package io.foreshard.partitions;

import io.foreshard.core.store.StoreException;

/** The cheapest question to a store, which no other call holds up for long. It reads no data, so it passes no gate. One thread sends, and any may close. */
public interface StorePing extends AutoCloseable {

    /**
     * Connects if necessary, and waits for the answer.
     *
     * @throws StoreException UNREACHABLE if no server that could be the store has answered; every other code is an answer
     */
    void send();

    @Override
    void close();
}
