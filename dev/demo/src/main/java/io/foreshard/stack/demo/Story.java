package io.foreshard.stack.demo;

import java.util.List;

/**
 * What happened to one item during the replay. Times are hours of event time since the replay began.
 *
 * @param regions the regions that used the item or were its home
 * @param homes in the order of time; the first one is the home at the start
 */
record Story(String customer, String item, List<String> regions, List<Request> requests, List<Home> homes) {

    /** @param remote whether the request waited for another region, as {@link Placements} counts it */
    record Request(double hours, String region, double latencyMs, boolean remote) {}

    record Home(double hours, String region) {}
}
