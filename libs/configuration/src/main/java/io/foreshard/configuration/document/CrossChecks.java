package io.foreshard.configuration.document;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.LookUpColumn;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.configuration.Violation;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The rules that tie several options together. Values that could not be parsed are passed over: they are reported already. */
final class CrossChecks {

    private static final Duration CLOCK_DIFFERENCE = Duration.ofSeconds(30);

    private final Values values;
    private final List<Violation> violations;
    private final Set<String> regions = new TreeSet<>();
    private final Map<String, List<String>> unknownRegions = new TreeMap<>();

    CrossChecks(Values values, List<Violation> violations) {
        this.values = values;
        this.violations = violations;
        regions("regions").forEach(region -> regions.add(region.name()));
    }

    void check() {
        checkRegions();
        checkRoundTrips();
        checkPartitions();
        checkTables();
        checkKafka();
        checkUsers();
        checkPorts();
        checkServerTls();
        ConsoleChecks.check(values, violations);
        new StaleBoundChecks(values, violations).check();
        checkAccessLogs();
        checkAnalyzer();
        checkPrefix();
        checkRetries();
        reportUnknownRegions();
    }

    private void checkRegions() {
        if (values.find("regions").filter(List.of()::equals).isPresent()) {
            add("regions", "[]", "at least one region", "Name the regions of your deployment.");
        }
        List.of("caches", "sidecars", "timeZones").forEach(this::checkOverrides);
        checkPairs("roundTrips");
        checkPairs("costs", "perGiB");
        regions("controlPlane", "regions").forEach(region -> checkRegion("controlPlane.regions", region.name()));
        checkOverrides("kafka", "bootstrapServersFrom");
        checkOverrides("etcd", "endpointsFrom");
        values.names("caches").forEach(name -> {
            checkHost("caches", name);
            checkOverrides("caches", name, "endpointFrom");
        });
        values.names("partitions").forEach(name -> checkOverrides("partitions", name, "endpointFrom"));
    }

    /** Options of one region and another one. */
    private void checkPairs(String... section) {
        checkOverrides(section);
        for (String from : values.names(section)) {
            checkOverrides(SettingRecords.append(List.of(section), from).toArray(String[]::new));
        }
    }

    private List<Region> regions(String... path) {
        return values.<List<Region>>find(path).orElse(List.of());
    }

    private void checkOverrides(String... section) {
        values.names(section).forEach(name -> checkRegion(String.join(".", section) + "." + name, name));
    }

    private void checkRegion(String path, String name) {
        if (!regions.isEmpty() && !regions.contains(name)) {
            unknownRegions.computeIfAbsent(name, unknown -> new ArrayList<>()).add(path);
        }
    }

    private void reportUnknownRegions() {
        unknownRegions.forEach((name, paths) -> {
            String others = paths.size() == 1
                    ? ""
                    : " Also named in " + String.join(", ", paths.subList(1, paths.size())) + ".";
            add(paths.get(0), name, "one of the regions", UnknownKeys.didYouMean(name, regions) + others);
        });
    }

    /** The host of a store or cache. */
    private void checkHost(String section, String name) {
        values.<String>find(section, name, "host")
                .filter(host -> host.isEmpty()
                        || host.contains("/")
                        || (host.contains(",") && !isKind(section, name, PartitionConfiguration.Kind.POSTGRES)))
                .ifPresent(host -> add(
                        section + "." + name + ".host",
                        host.isEmpty() ? Violation.EMPTY : host,
                        "a host name or address",
                        "Give it without http:// or a path."));
    }

    private void checkRoundTrips() {
        for (String from : regions) {
            for (String to : regions) {
                if (from.compareTo(to) < 0 && !isGiven("roundTrips", from, to) && !isGiven("roundTrips", to, from)) {
                    add(
                            "roundTrips." + from + "." + to,
                            "",
                            "a duration such as 80ms",
                            "Set it, or the other direction.");
                }
            }
        }
    }

    private void checkPartitions() {
        if (values.names("partitions").isEmpty()) {
            add(
                    "partitions",
                    "",
                    "at least one partition",
                    "Name a data store: partitions.NAME.region, kind, host, port.");
        }
        for (String name : values.names("partitions")) {
            try {
                var unused = new PartitionId(name);
            } catch (IllegalArgumentException e) {
                add("partitions." + name, name, "lower-case letters, digits and dashes, at most 63", "Rename it.");
            }
            values.<Region>find("partitions", name, "region")
                    .ifPresent(region -> checkRegion("partitions." + name + ".region", region.name()));
            checkHost("partitions", name);
            checkIgnoredSlots(name);
            if (isKind("partitions", name, PartitionConfiguration.Kind.REDIS)) {
                List<String> database = List.of("partitions", name, "database");
                checkForm(database, "\\d{1,5}", "a Redis database number", "Give a number, e.g. 0.");
            }
        }
    }

    private void checkIgnoredSlots(String partition) {
        for (String slot : values.<List<String>>find("partitions", partition, "ignoredSlots")
                .orElse(List.of())) {
            if (!slot.matches("[a-z0-9_]{1,63}")) {
                add(
                        "partitions." + partition + ".ignoredSlots",
                        slot,
                        "lower-case letters, digits and underscores, at most 63",
                        "Give the slot_name that pg_replication_slots shows.");
            }
        }
    }

    private boolean isKind(String section, String name, PartitionConfiguration.Kind kind) {
        return values.find(section, name, "kind").filter(kind::equals).isPresent();
    }

    private void checkForm(List<String> path, String regex, String expected, String remedy) {
        if (values.byPath().get(path) instanceof String text && !text.matches(regex)) {
            add(String.join(".", path), text, expected, remedy);
        }
    }

    private void checkTables() {
        for (String group : values.names("tables")) {
            List<GroupedTable> tables =
                    values.<List<GroupedTable>>find("tables", group, "tables").orElse(List.of());
            if (!TableGroupConfiguration.isName(group)) {
                add("tables." + group, group, "lower-case letters, digits and underscores, at most 40", "Rename it.");
            }
            checkParents(group, tables);
            Set<String> listed = new HashSet<>();
            tables.forEach(table -> listed.add(table.name()));
            checkColumns(group, listed);
            checkOutsiders(group, "stay", listed);
            checkOutsiders(group, "shared", listed);
        }
    }

    private void checkColumns(String group, Set<String> members) {
        for (String text : values.<List<String>>find("tables", group, "lookUps").orElse(List.of())) {
            if (LookUpColumn.parse(text)
                    .filter(one -> members.contains(one.table()))
                    .isEmpty()) {
                add(
                        "tables." + group + ".lookUps",
                        text,
                        "TABLE.COLUMN or lower(TABLE.COLUMN)",
                        "Write the table as under tables. A shared row has no customer to look up.");
            }
        }
        for (String text : values.<List<String>>find("tables", group, "ignore").orElse(List.of())) {
            // The name of a policy is often a sentence.
            if (!GroupedTable.isName(text.replaceFirst("\\..+", ""))) {
                add("tables." + group + ".ignore", text, "TABLE or TABLE.NAME", "Correct it.");
            }
        }
    }

    /** @param listed the tables of the group's other lists; those of this one are added */
    private void checkOutsiders(String group, String option, Set<String> listed) {
        List<String> tables = values.<List<String>>find("tables", group, option).orElse(List.of());
        for (String table : tables) {
            if (!GroupedTable.isName(option.equals("stay") ? table.replace('*', '_') : table)
                    || listed.contains(table)) {
                String expected = "the name of a table that is in no other list of the group";
                add("tables." + group + "." + option, table, expected, "Correct it, or take it out of one list.");
            }
        }
        listed.addAll(tables);
    }

    /** Following {@code through} from any table has to end at one that holds the customer. */
    private void checkParents(String group, List<GroupedTable> tables) {
        String path = "tables." + group + ".tables";
        Map<String, GroupedTable> byName = new HashMap<>();
        tables.forEach(table -> byName.put(table.name(), table));
        for (GroupedTable table : tables) {
            String parent = table.throughOrNull();
            if (parent != null && !byName.containsKey(parent)) {
                add(path, parent, "a table of the group", "Add " + parent + " to the list.");
            }
            GroupedTable above = byName.get(parent);
            for (int level = 0; above != null && level < tables.size(); level++) {
                above = byName.get(above.throughOrNull());
            }
            if (above != null) {
                String remedy = "Its parents form a circle: list one of them with the column that holds the customer.";
                add(path, table.name(), "a table that leads to the customer", remedy);
            }
        }
    }

    private void checkKafka() {
        List<String> topics =
                Arrays.stream(Topic.values()).map(Topic::topicName).toList();
        for (String name : values.names("kafka", "topics")) {
            if (Topic.ofTopicName(name).isEmpty()) {
                add("kafka.topics." + name, name, "a topic of Foreshard", UnknownKeys.didYouMean(name, topics));
            }
        }
        Set<String> properties = values.names("kafka", "properties");
        for (String name : properties) {
            values.readSecret("kafka", "properties", name)
                    .flatMap(value -> KafkaProperties.check(name, value))
                    .ifPresent(violations::add);
        }
        values.readSecret("kafka", "schemaRegistry")
                .flatMap(KafkaProperties::checkRegistry)
                .ifPresent(violations::add);
        checkKafkaLogin(!Collections.disjoint(properties, KafkaProperties.LOGIN));
        String expected = "letters, digits, dots, dashes and underscores";
        checkForm(List.of("kafka", "topicPrefix"), "[A-Za-z0-9._-]{0,100}", expected, "Change it.");
    }

    private void checkKafkaLogin(boolean byProperties) {
        boolean sasl = values.<KafkaConfiguration.SecurityProtocol>find("kafka", "securityProtocol")
                .filter(KafkaConfiguration.SecurityProtocol::sasl)
                .isPresent();
        Optional<String> user = values.find("kafka", "username");
        if (byProperties) {
            user.ifPresent(
                    name -> add("kafka.username", name, "one login", "Remove it, or sasl.* from kafka.properties."));
        } else if (sasl && user.isEmpty()) {
            add("kafka.username", "", "a user, since kafka.securityProtocol asks for a login", "Set kafka.username.");
        }
        if (sasl && !byProperties && values.find("kafka", "password").isEmpty()) {
            add("kafka.password", "", "a password for the login", "Set kafka.password or kafka.passwordFile.");
        }
    }

    private void checkUsers() {
        for (String name : values.names("sidecar", "users")) {
            String path = "sidecar.users." + name + ".password";
            if (!isGiven("sidecar", "users", name, "password")) {
                add(path, "", "a password", "Set it or " + path + "File.");
            }
            boolean isOpen = values.readSecret("sidecar", "users", name, "password")
                    .filter(password -> password.value().isEmpty())
                    .isPresent();
            if (isOpen
                    && values.<Boolean>find("sidecar", "users", name, "scripts").orElse(false)) {
                add(
                        path,
                        Violation.EMPTY,
                        "a password, since this user may run scripts",
                        "Set it or " + path + "File.");
            }
        }
    }

    private void checkServerTls() {
        for (String region : values.names("sidecars")) {
            boolean certificate = isGiven("sidecars", region, "tls", "certificateFile");
            boolean key = isGiven("sidecars", region, "tls", "keyFile");
            boolean clients = isGiven("sidecars", region, "tls", "clientCaFile");
            String path = "sidecars." + region + ".tls.";
            if ((key || clients) && !certificate) {
                add(path + "certificateFile", "", "a certificate, since other files of TLS are given", "Set it.");
            }
            if (certificate && !key) {
                add(path + "keyFile", "", "the key of the certificate", "Set it.");
            }
        }
    }

    private boolean isGiven(String... path) {
        return values.find(path).isPresent();
    }

    /** Sidecars of several regions share a machine, and so its ports, if they listen on loopback. */
    private void checkPorts() {
        Map<String, String> taken = new HashMap<>();
        for (String region : values.names("sidecars")) {
            String address =
                    values.<String>find("sidecars", region, "bindAddress").orElse("");
            String host = Endpoint.isLoopback(address) ? address : region + " " + address;
            for (String option : List.of("port", "metricsPort", "forwardingPort")) {
                String path = "sidecars." + region + "." + option;
                int port = values.<Integer>find("sidecars", region, option).orElse(0);
                String other = port == 0 ? null : taken.putIfAbsent(host + ":" + port, path);
                if (other != null) {
                    add(path, address + ":" + port, "an address of its own", "It is the same as " + other + ".");
                }
            }
        }
    }

    private void checkAccessLogs() {
        String section = AccessLogConfiguration.SECTION;
        checkOverrides(section, "aliases");
        checkOverrides(section, "topics");
        Set<String> given = values.names(section);
        given.retainAll(List.of("envelope", "only", "item", "time", "region", "topics", "operation", "duration"));
        boolean reported = violations.stream().anyMatch(one -> one.path().equals(section + ".customer"));
        if (!given.isEmpty() && !reported && values.find(section, "customer").isEmpty()) {
            String remedy =
                    "Set it: without it, " + section + "." + given.iterator().next() + " has no effect.";
            add(section + ".customer", "", "the field that holds the customer", remedy);
        }
        Set<String> seen = new HashSet<>();
        values.<String>find("kafka", "topicPrefix")
                .ifPresent(prefix -> Arrays.stream(Topic.values()).forEach(own -> seen.add(prefix + own.topicName())));
        for (String region : values.names(section, "topics")) {
            for (String topic :
                    values.<List<String>>find(section, "topics", region).orElse(List.of())) {
                if (!topic.matches("[A-Za-z0-9._-]{1,249}") || !seen.add(topic)) {
                    String expected = "the name of a topic of your own that stands for one region only";
                    add(section + ".topics." + region, topic, expected, "Correct or remove it.");
                }
            }
        }
    }

    private void checkAnalyzer() {
        Optional<Duration> window = values.find("analyzer", "window");
        Optional<Duration> horizon = values.find("analyzer", "horizon");
        if (window.isPresent()
                && horizon.isPresent()
                && horizon.get().toMillis() % window.get().toMillis() != 0) {
            String expected = "a multiple of analyzer.window, " + DurationText.format(window.get());
            add("analyzer.horizon", DurationText.format(horizon.get()), expected, "Change one of the two.");
        }
    }

    /** A write that is tried again after its id was forgotten would be done twice; ids move between stores whose clocks differ. */
    private void checkRetries() {
        Optional<Duration> window = values.find("shardMap", "operationRetryWindow");
        Optional<Duration> longest =
                values.<Duration>find("sidecar", "requestTimeout").map(timeout -> timeout.plus(CLOCK_DIFFERENCE));
        if (window.isPresent() && longest.isPresent() && window.get().compareTo(longest.get()) < 0) {
            String expected = "at least " + DurationText.format(CLOCK_DIFFERENCE) + " above sidecar.requestTimeout, "
                    + DurationText.format(longest.get());
            add("shardMap.operationRetryWindow", DurationText.format(window.get()), expected, "Raise it.");
        }
    }

    private void checkPrefix() {
        String expected = "a path such as /foreshard, without a slash at its end";
        checkForm(List.of("etcd", "prefix"), "(/[A-Za-z0-9._-]+)+", expected, "Change it.");
        Set<String> seen = new HashSet<>();
        regions("regions").stream()
                .map(Region::name)
                .filter(name -> !seen.add(name))
                .forEach(name -> add("regions", name, "each region once", "Remove the repetition."));
    }

    private void add(String path, String value, String expected, String remedy) {
        violations.add(new Violation(path, value, expected, remedy));
    }
}
