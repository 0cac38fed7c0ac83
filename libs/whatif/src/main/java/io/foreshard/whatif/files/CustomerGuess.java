package io.foreshard.whatif.files;

import static io.foreshard.whatif.files.Guess.fullest;
import static io.foreshard.whatif.files.Guess.inOrder;
import static io.foreshard.whatif.files.Guess.part;

import io.foreshard.configuration.LogField;
import io.foreshard.logs.LogText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the field that holds the customer. A tenant comes before its users. For one thread. */
record CustomerGuess(LogSample sample) {

    static final List<String> OWN_CUSTOMERS = List.of("customer_id", "customer");
    private static final List<String> CUSTOMERS = List.of(
            "customer_id",
            "customer",
            "tenant_id",
            "tenant",
            "organization_id",
            "organisation_id",
            "org_id",
            "org",
            "organization",
            "workspace_id");
    private static final List<String> USERS = List.of(
            "enduser_id",
            "user_id",
            "user_uuid",
            "user_ids",
            "principal_email",
            "remote_user",
            "user_name",
            "user",
            "actor_id",
            "distinct_id",
            "account_id",
            "account");
    private static final List<String> PATHS = List.of("path", "uri", "uri_stem", "url", "request");
    private static final List<String> CUSTOMER_FOLDERS =
            List.of("tenants", "customers", "orgs", "organizations", "accounts", "workspaces");

    /** With these words, an organization is the client's provider or the issuer of its certificate. */
    private static final Set<String> OF_PROVIDERS =
            Set.of("as", "asn", "isp", "ip", "geo", "geoip", "carrier", "issuer");

    /** With these words, an account or a user is usually not the one who asks. */
    private static final Set<String> OF_OTHERS =
            Set.of("network", "cloud", "tls", "ssl", "kubernetes", "process", "destination", "target");

    private static final Pattern NO_ID = Pattern.compile("(?i)true|false|yes|no|AS[0-9]+ .*");

    Guess guess() {
        return byValues().orFirstOf(this::byName, (field, rival) -> LogSample.hasWord(field, OF_OTHERS));
    }

    private Stream<LogField> byName() {
        Stream<LogField> candidates = inOrder(
                        sample.named(OWN_CUSTOMERS), sample.endingIn(CUSTOMERS), inPaths(), sample.endingIn(USERS))
                .filter(field -> sample.isUsed(field) && ids(field) > 0)
                .filter(field ->
                        !LogSample.hasWord(field, OF_PROVIDERS) && !sample.mostly(field, NO_ID.asMatchPredicate()));
        return fullest(candidates, this::ids);
    }

    private Stream<LogField> inPaths() {
        return sample.endingIn(PATHS)
                .flatMap(field -> CUSTOMER_FOLDERS.stream().map(folder -> part(field, "/" + folder + "/([^/? ]+)")));
    }

    private Guess byValues() {
        List<LogField> own = sample.named(OWN_CUSTOMERS).filter(sample::isUsed).toList();
        List<LogField> tenants = inOrder(
                        sample.endingIn(CUSTOMERS).filter(this::holdsIds),
                        inPaths()
                                .filter(field ->
                                        ids(field) * 50 >= sample.records().size()))
                .toList();
        Stream<LogField> users = sample.endingIn(USERS).filter(this::holdsIds);
        Guess guess = Guess.among(
                fullest(inOrder(own.stream(), tenants.stream(), users), this::ids),
                (better, other) -> !own.contains(better)
                        && (tenants.contains(better) == tenants.contains(other)
                                || sample.distinct(better).size() == 1)
                        && !groupAlike(better, other));
        boolean isRare = guess.isAnswer()
                && guess.fields().stream()
                        .allMatch(field -> field.pattern() == null
                                && !own.contains(field)
                                && ids(field) * 2 < sample.records().size());
        return isRare ? new Guess(guess.fields(), "The only candidate is missing from most records.") : guess;
    }

    private long ids(LogField field) {
        return sample.count(field, value -> !LogText.isNobody(value));
    }

    private boolean holdsIds(LogField field) {
        return ids(field) * 10 >= sample.records().size()
                && !LogSample.hasWord(field, OF_OTHERS)
                && !LogSample.hasWord(field, OF_PROVIDERS)
                && !sample.mostly(field, NO_ID.asMatchPredicate().or("anonymous"::equalsIgnoreCase));
    }

    /** An id and a name of the same customer give the same answer. */
    private boolean groupAlike(LogField one, LogField other) {
        Set<Map.Entry<String, String>> pairs = Set.copyOf(sample.pairs(one, other));
        long fewest = Math.min(
                pairs.stream().map(Map.Entry::getKey).distinct().count(),
                pairs.stream().map(Map.Entry::getValue).distinct().count());
        return !pairs.isEmpty() && fewest * 20 >= pairs.size() * 19L;
    }
}
