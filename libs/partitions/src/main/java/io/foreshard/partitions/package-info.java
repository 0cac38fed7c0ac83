/**
 * Opens partition stores: PostgreSQL or Redis behind the one contract of core.
 *
 * <p>When a connection breaks, its last call may have been applied, or may still arrive after later calls. The stores' pools send the calls below once
 * more on a new connection, and the executor repeats what has failed. So each of them has to be harmless when it comes twice or late. Core's
 * {@code ReceiptRules} cover the writes of clients.
 *
 * <ul>
 *   <li>A command of a move, for a key or a table group, is idempotent. The store refuses a lower fencing token, and an attempt that was closed.
 *   <li>When it assigns or hands over a customer, or notes homes, the store compares the epoch of the customer or of the rule. The same home again counts
 *       as success.
 *   <li>Only the first attempt of a sign-up records a partition, and every attempt returns that one.
 *   <li>The steps of an erasure compare its epoch. A second attempt finds nothing to delete, so the erasure's record may count too little.
 *   <li>The epoch of a stamp never falls.
 *   <li>For a policy snapshot, the store compares a serial number, and a read lease only grows. After a refusal, the writer reads the snapshot again.
 *   <li>For the repair of an owner record, the store compares the record, and Redis also the customer's epoch for a key without a role. After a refusal,
 *       the repair examines the customer again.
 *   <li>The policies of a table group's fence, the records of an evacuation, an installation, and sequences are idempotent, and run in a transaction. A
 *       late statement gets no commit, and a late commit holds locks for which the repetition waits.
 *   <li>When it closes or redirects a table group, the store compares the group's present home.
 *   <li>When it sets an old copy aside, the store checks that the copy is still released. When it ends the log of a copy, it checks that the log is still
 *       the same.
 * </ul>
 *
 * <p>The same holds for the calls that other modules repeat:
 *
 * <ul>
 *   <li>The client of etcd sends a transaction again only after a refused login. Callers that repeat a change of the map or of a migration compare
 *       revisions. An executor takes over a migration that a late attempt has registered.
 *   <li>A surplus lease in etcd has no keys, and expires.
 *   <li>The data source's entry into a transaction holds none of the application's work. Statements and commits are never repeated, and fail with the
 *       driver's error.
 *   <li>A batch of the data source's reports of accesses may count twice, which changes only a forecast.
 * </ul>
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.partitions;

import org.jspecify.annotations.NullMarked;
