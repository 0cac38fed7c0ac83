package io.foreshard.runtime;

/** A clock for intervals, which never jumps. Only the difference between two readings has a meaning. */
@FunctionalInterface
public interface Ticker {

    Ticker SYSTEM = System::nanoTime;

    long nanos();
}
