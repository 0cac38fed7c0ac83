package io.foreshard.core.store;

import java.util.UUID;

/**
 * Identifies one call that writes to a store. It is sent once, and afterwards only asked about: see {@link ReceiptRules}.
 *
 * @param number grows with each batch of the sender, from 1
 * @param server names the running server that the sender last knew, and is empty if that hides its name
 * @param nanos what the sender's monotonic clock showed before it decided to send the batch
 * @param storeMillis what the store's clock showed then, as far as the sender knew
 */
public record BatchId(UUID sender, long number, String server, long nanos, long storeMillis) {}
