package io.foreshard.flink.analyzer;

import io.foreshard.flink.state.BoundedVisits;
import io.foreshard.flink.state.CustomerQueue;
import java.io.IOException;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;

/**
 * The customers with an item that is due before their timer fires. A drained job has fired all timers, and a broadcast record cannot set one.
 * Ticks visit them in one round per window, until an access or their old timer gives them a new one. Not thread-safe.
 */
final class UntimedCustomers {

    private CustomerQueue thisRound;
    private CustomerQueue nextRound;
    private long roundWindowEnd = Long.MIN_VALUE;

    UntimedCustomers(RuntimeContext context) {
        thisRound = new CustomerQueue(context, "untimed-even");
        nextRound = new CustomerQueue(context, "untimed-odd");
    }

    /** Adds the customer of Flink's current key to the next round, if it needs that. */
    void addIfUntimed(Customer customer) throws IOException {
        if (customer.isUntimed()) {
            nextRound.add();
        }
    }

    /** Removes the customer of Flink's current key. */
    void remove() {
        thisRound.remove();
        nextRound.remove();
    }

    /** Continues the round. If it is complete and another window has opened, this also takes the first step of the next one. */
    void step(
            KeyedBroadcastProcessFunction<String, ?, ?, ?>.Context context,
            long openWindowEnd,
            BoundedVisits.CustomerWork work)
            throws Exception {
        thisRound.step(context, work);
        if (thisRound.isDrained() && openWindowEnd > roundWindowEnd) {
            CustomerQueue drained = thisRound;
            thisRound = nextRound;
            nextRound = drained;
            roundWindowEnd = openWindowEnd;
            thisRound.step(context, work);
        }
    }
}
