package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.core.DefaultRule;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.ShardMapChange;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.state.BroadcastState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeinfo.BasicTypeInfo;
import org.jspecify.annotations.Nullable;

/** The latest of each {@link Directive}, in Flink's broadcast state, and what follows from them. Not thread-safe. */
final class DirectiveState {

    private static final String ONLY = "rule";

    private final AnalyzerSettings configured;
    private final HomeSource homes;
    private final BroadcastState<String, ShardMapChange> rules;
    private final BroadcastState<String, AnalyzerParameters> parameters;
    private DefaultRule rule;
    private AnalyzerSettings settings;

    /** @param configured used until something else is published */
    DirectiveState(OperatorStateStore state, AnalyzerSettings configured, HomeSource homes) throws Exception {
        this.configured = configured;
        this.homes = homes;
        this.rules = state.getBroadcastState(of("rule", ShardMapChange.class));
        this.parameters = state.getBroadcastState(of("parameters", AnalyzerParameters.class));
        this.rule = ruleOf(rules.get(ONLY));
        this.settings = settingsOf(parameters.get(ONLY));
    }

    /** For Flink, which asks for them where directives are broadcast. */
    static MapStateDescriptor<?, ?>[] states() {
        return new MapStateDescriptor<?, ?>[] {
            of("rule", ShardMapChange.class), of("parameters", AnalyzerParameters.class)
        };
    }

    private static <T extends SpecificRecord> MapStateDescriptor<String, T> of(String name, Class<T> type) {
        return new MapStateDescriptor<>(name, BasicTypeInfo.STRING_TYPE_INFO, RecordType.ofRecord(type));
    }

    DefaultRule rule() {
        return rule;
    }

    AnalyzerSettings settings() {
        return settings;
    }

    /** Returns a number that grows with each new rule and each new set of parameters. All instances reach the same one, so it holds across a rescale. */
    long revision() throws Exception {
        ShardMapChange latestRule = rules.get(ONLY);
        AnalyzerParameters latestParameters = parameters.get(ONLY);
        return (latestRule == null ? 0 : latestRule.getRevision() + 1)
                + (latestParameters == null ? 0 : latestParameters.getRevision() + 1);
    }

    /** Uses a rule from now on; false if one as new is known. */
    boolean take(ShardMapChange change) throws Exception {
        ShardMapChange known = rules.get(ONLY);
        if (known != null && known.getRevision() >= change.getRevision()) {
            return false;
        }
        rules.put(ONLY, change);
        rule = ruleOf(change);
        return true;
    }

    /** Uses parameters from now on; false if newer ones are known. */
    boolean take(AnalyzerParameters given) throws Exception {
        AnalyzerParameters known = parameters.get(ONLY);
        if (known != null && known.getRevision() >= given.getRevision()) {
            return false;
        }
        parameters.put(ONLY, given);
        settings = settingsOf(given);
        return true;
    }

    private DefaultRule ruleOf(@Nullable ShardMapChange change) {
        return change == null ? configured.ruleUntilKnown() : MapCheck.rule(change);
    }

    /** Published parameters hold the partitions of a deployment, among which the analyzer alone would find none of its homes. */
    private AnalyzerSettings settingsOf(@Nullable AnalyzerParameters given) {
        return given == null || given.getEnded() || homes == HomeSource.FIRST_USE
                ? configured
                : configured.with(LiveParameters.of(given));
    }
}
