package io.foreshard.controlplane.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangedCustomersTest {

    /** Five million entries are 19,531 per bucket. A transaction over 32 such buckets takes etcd longer than a call may wait. */
    @ParameterizedTest
    @CsvSource({"0, 126", "50, 126", "100, 64", "781, 32", "3906, 6", "19531, 1", "400000, 1"})
    void a_transaction_reads_fewer_buckets_as_the_map_grows(long keysPerBucket, int buckets) {
        assertEquals(buckets, ChangedCustomers.bucketsPerTransaction(keysPerBucket));
    }
}
