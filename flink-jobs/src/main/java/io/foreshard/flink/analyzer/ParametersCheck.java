package io.foreshard.flink.analyzer;

import io.foreshard.configuration.LiveParameters;
import io.foreshard.core.Region;
import io.foreshard.flink.topics.RecordCheck;
import io.foreshard.schemas.AnalyzerParameters;
import java.util.List;
import java.util.Optional;

/**
 * Published parameters have to be usable.
 *
 * @param regions of the configuration: items were used there, so none of them may be missing
 */
record ParametersCheck(List<Region> regions) implements RecordCheck<AnalyzerParameters> {

    @Override
    public Optional<String> violation(AnalyzerParameters parameters) {
        if (!parameters.getEnded()) {
            List<Region> given = LiveParameters.of(parameters).topology().regions();
            if (!given.containsAll(regions)) {
                throw new IllegalArgumentException("regions are " + given + "; expected at least " + regions);
            }
        }
        return Optional.empty();
    }
}
