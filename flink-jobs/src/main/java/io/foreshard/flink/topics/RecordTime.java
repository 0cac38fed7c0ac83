package io.foreshard.flink.topics;

import java.io.Serializable;

/** The event time of a record, ms. */
@FunctionalInterface
public interface RecordTime<T> extends Serializable {

    long of(T record);
}
