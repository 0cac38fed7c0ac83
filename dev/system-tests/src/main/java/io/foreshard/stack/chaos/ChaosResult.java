package io.foreshard.stack.chaos;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a run found. Immutable.
 *
 * @param faults done and undone, of each kind
 * @param relocated items that had to move when the residency policy came
 * @param forgotten registers that have been written, and of which no store has a record at the end
 * @param purchases acknowledged ones in the shop
 */
record ChaosResult(
        ChaosPlan plan,
        Map<FaultKind, Integer> faults,
        int relocated,
        long forgotten,
        Interventions.Counts interventions,
        long purchases,
        LoadResult load) {

    ChaosResult {
        faults = Map.copyOf(faults);
    }

    /** With what the shop's customers have found. */
    ChaosResult with(long bought, List<Violation> more) {
        return new ChaosResult(plan, faults, relocated, forgotten, interventions, bought, load.with(more));
    }

    /** To be written as JSON. */
    Map<String, Object> report() {
        Map<String, Integer> done = new LinkedHashMap<>();
        plan.kinds().forEach(kind -> done.put(kind.label(), faults.getOrDefault(kind, 0)));
        Map<String, Object> run = new LinkedHashMap<>();
        run.put("seed", plan.seed());
        run.put("minutes", plan.length().toMillis() / 60_000.0);
        run.put("faults", done);
        run.put("relocated", relocated);
        run.put("forgotten", forgotten);
        run.put("policies", interventions.policyChanges());
        run.put("erasures", interventions.erasures());
        run.put("evacuated", interventions.evacuated());
        run.put("purchases", purchases);
        return load.report(run);
    }
}
