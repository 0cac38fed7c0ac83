package io.foreshard.analysis;

import io.foreshard.core.Home;
import io.foreshard.core.mobility.RunSamples;

/**
 * The customer of an item that is looked at, if the planner may move it as a whole.
 *
 * @param home that of its keys without an entry of their own
 */
public record CustomerContext(Home home, RunSamples samples) {}
