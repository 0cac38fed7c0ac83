package io.foreshard.operations.demand;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.Benefit;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.RegionAlarm;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes records about the carts of customers, as if they had been published at a given time. */
record AnalyzerTopics(Producer<byte[], byte[]> producer, String prefix) {

    static AccessAnomaly.Builder spike(String customer, Instant time) {
        return AccessAnomaly.newBuilder()
                .setId(customer + "|" + time)
                .setCustomerId(customer)
                .setItemId("cart")
                .setRegion("us")
                .setKind(AnomalyKind.SPIKE)
                .setTimestamp(time.toEpochMilli())
                .setWindowEnd(time.toEpochMilli())
                .setObserved(300)
                .setExpected(12.5)
                .setLower(4)
                .setUpper(23)
                .setSeverity(9);
    }

    static RegionAlarm.Builder outage(String id, Instant begin) {
        return RegionAlarm.newBuilder()
                .setId(id)
                .setRegion("us")
                .setKind(AnomalyKind.DROP)
                .setBegin(begin.toEpochMilli())
                .setLatest(begin.toEpochMilli())
                .setItems(40)
                .setExpectedItems(1.5)
                .setSeverity(12);
    }

    void anomaly(String customer, Instant time) {
        anomaly(spike(customer, time), time);
    }

    void anomaly(AccessAnomaly.Builder anomaly, Instant published) {
        send(recordOf(anomaly.build(), published));
    }

    void anomalyWithEvidence(AccessAnomaly.Builder anomaly, Instant evidenceSince, Instant published) {
        anomaly(anomaly.setEvidenceSince(evidenceSince.toEpochMilli()), published);
    }

    void update(AnomalyUpdate update, Instant published) {
        send(recordOf(
                Topic.ANOMALY_UPDATES,
                update.getCustomerId(),
                RecordCodec.of(AnomalyUpdate.class).encode(update),
                published));
    }

    /** Writes the report that the decoder makes of an update from before its topic existed. */
    void updateInReport(AnomalyUpdate update, Instant published) {
        CustomerReport report = CustomerReport.newBuilder()
                .setQueryId("any")
                .setJob(ReportingJob.ANALYZER)
                .setTimestamp(0)
                .setEventTimeNow(0)
                .setAnomalyUpdate(update)
                .build();
        send(recordOf(
                Topic.CUSTOMER_REPORTS,
                "any",
                RecordCodec.of(CustomerReport.class).encode(report),
                published));
    }

    void alarm(RegionAlarm.Builder alarm, Instant published) {
        send(recordOf(
                Topic.REGION_ALARMS,
                alarm.getRegion(),
                RecordCodec.of(RegionAlarm.class).encode(alarm.build()),
                published));
    }

    void score(String customer, double value, Instant time) {
        publish(scoreOf(customer, value, time).setAccesses(7).build(), time);
    }

    void busyScore(String customer, double value, Instant time) {
        publish(scoreOf(customer, value, time).setDemandPerHour(200).build(), time);
    }

    /** The last score names the end of a window, which can lie before the time of the score before it. */
    void end(String customer, Instant time) {
        publish(scoreOf(customer, 0, time.minusSeconds(300)).setAccesses(0).build(), time);
    }

    void query(QueryKind kind, String customer, Instant time) {
        CustomerQuery query = new CustomerQuery(customer + time, kind, customer, null, time.toEpochMilli());
        send(recordOf(
                Topic.CUSTOMER_QUERIES,
                customer,
                RecordCodec.of(CustomerQuery.class).encode(query),
                time));
    }

    void garbage(Topic topic, Instant time) {
        send(recordOf(topic, "any", new byte[] {1, 2, 3}, time));
    }

    private static MobilityScore.Builder scoreOf(String customer, double value, Instant time) {
        return MobilityScore.newBuilder()
                .setId(customer + "|" + time)
                .setCustomerId(customer)
                .setItemId("cart")
                .setWindowEnd(time.toEpochMilli())
                .setHomePartition("eu-1")
                .setHomeRegion("eu")
                .setHomeEpoch(1)
                .setScore(value)
                .setScoreLower(0)
                .setScoreUpper(1)
                .setHorizonMillis(1)
                .setDemandPerHour(3)
                .setForecasts(List.of())
                .setWindowMillis(1)
                .setBestRegion("us")
                .setBenefit(new Benefit(0.0, 0.0, 0.0))
                .setModel("profile");
    }

    private void publish(MobilityScore score, Instant time) {
        send(recordOf(
                Topic.MOBILITY_SCORES,
                score.getCustomerId(),
                RecordCodec.of(MobilityScore.class).encode(score),
                time));
    }

    private ProducerRecord<byte[], byte[]> recordOf(AccessAnomaly anomaly, Instant time) {
        return recordOf(
                Topic.ACCESS_ANOMALIES,
                anomaly.getCustomerId(),
                RecordCodec.of(AccessAnomaly.class).encode(anomaly),
                time);
    }

    private ProducerRecord<byte[], byte[]> recordOf(Topic topic, String key, byte[] value, Instant time) {
        return new ProducerRecord<>(
                prefix + topic.topicName(), null, time.toEpochMilli(), RecordKeys.ofCustomer(key), value);
    }

    private void send(ProducerRecord<byte[], byte[]> record) {
        var _ = producer.send(record);
        producer.flush();
    }
}
