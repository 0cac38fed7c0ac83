package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.LIMITS;
import static io.foreshard.core.migration.MigrationSamples.SMALL_COPIES;
import static io.foreshard.core.migration.MigrationSamples.SOURCE_EPOCH;
import static io.foreshard.core.migration.MigrationSamples.START;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.migration.Signal.Kind;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The table as a whole: nothing unlisted is taken, nothing listed is never reached, and its drawing is the documented one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigrationTableTest {

    private static final long SEED = 20260301;
    private static final int WALKS = 24_000;
    private static final int STEPS = 60;
    private static final Map<Phase, List<Kind>> LISTED = MigrationTable.all().stream()
            .collect(Collectors.groupingBy(
                    MigrationTable.Row::from,
                    Collectors.collectingAndThen(
                            Collectors.mapping(MigrationTable.Row::on, Collectors.toCollection(LinkedHashSet::new)),
                            List::copyOf)));
    private static final Set<Kind> OF_CUSTOMERS = Set.of(Kind.KEYS_READ, Kind.KEYS_WRITTEN, Kind.LISTED);
    private static final Set<Kind> LEADING_ON = Set.of(
            Kind.PERSISTED, Kind.REMOVED, Kind.READ, Kind.EXECUTED, Kind.KEYS_READ, Kind.KEYS_WRITTEN, Kind.LISTED);

    private MigrationProtocol protocol = new MigrationProtocol(LIMITS);
    private final Random random = new Random(SEED);
    private final Map<Phase, Migration> reached = new EnumMap<>(Phase.class);
    private final Map<Phase, Migration> reachedByCustomers = new EnumMap<>(Phase.class);
    private final Set<MigrationTable.Row> taken = new HashSet<>();

    @Test
    void every_listed_transition_is_exercised() {
        Set<String> never = new TreeSet<>();
        MigrationTable.all().stream().filter(row -> !taken.contains(row)).forEach(row -> never.add(row.toString()));
        assertTrue(never.isEmpty(), () -> "never taken, seed " + SEED + ":\n" + String.join("\n", never));
    }

    @Test
    void every_unlisted_pair_is_refused() {
        reachedByCustomers.forEach(reached::putIfAbsent);
        assertEquals(Set.of(Phase.values()), reached.keySet());
        for (Phase phase : Phase.values()) {
            Migration migration = requireNonNull(reached.get(phase));
            for (Kind kind : Kind.values()) {
                boolean listed = MigrationTable.all().stream().anyMatch(row -> row.from() == phase && row.on() == kind);
                if (!listed) {
                    assertThrows(
                            IllegalSignalException.class,
                            () -> protocol.step(migration, signal(kind, migration), START),
                            () -> phase + " took " + kind);
                }
            }
        }
    }

    @Test
    void a_phase_decides_whatever_comes_for_every_signal_it_lists() {
        // The last row of every pair has no guard, or guards that between them leave nothing out.
        for (MigrationTable.Row row : MigrationTable.all()) {
            boolean isOfCustomer = OF_CUSTOMERS.contains(row.on()) || !reached.containsKey(row.from());
            Migration migration = requireNonNull((isOfCustomer ? reachedByCustomers : reached).get(row.from()));
            for (int i = 0; i < 20; i++) {
                Signal signal = signal(row.on(), migration);
                if (row.from() == Phase.CLAIMING && row.on() == Kind.PERSISTED) {
                    continue;
                }
                protocol.step(migration, signal, START.plusSeconds(random.nextInt(200)));
            }
        }
    }

    @Test
    void the_drawing_in_the_documentation_is_this_table() throws IOException {
        Path page = Path.of("../..", "docs", "reference", "state-machine.md");
        String text = Files.readString(page);

        assertTrue(
                text.contains(MigrationTable.draw()),
                () -> "docs/reference/state-machine.md must contain this drawing:\n" + MigrationTable.draw());
    }

    @BeforeAll
    void walk() {
        for (int walk = 0; walk < WALKS; walk++) {
            Instant now = START;
            protocol = new MigrationProtocol(random.nextBoolean() ? LIMITS : SMALL_COPIES);
            Step step = begin(now);
            for (int i = 0; i < STEPS && !step.next().phase().isEnd(); i++) {
                note(step.next());
                now = now.plusMillis(random.nextInt(4) == 0 ? 700 : 20);
                boolean late = random.nextInt(25) == 0;
                now = late ? now.plusSeconds(61) : now;
                step = protocol.step(step.next(), late ? new Signal.Woken() : next(step.next()), now);
                step.row().ifPresent(taken::add);
            }
            note(step.next());
        }
    }

    private void note(Migration at) {
        (at.record().isOfCustomer() ? reachedByCustomers : reached).put(at.phase(), at);
    }

    /** Only one of the two kinds of migration gets each answer of a store that has a copy or a page. */
    private static boolean mayCome(Kind kind, Migration at) {
        if (!at.record().isOfCustomer()) {
            return !OF_CUSTOMERS.contains(kind);
        }
        boolean hasPages = !Collections.disjoint(requireNonNull(LISTED.get(at.phase())), OF_CUSTOMERS);
        return !hasPages || (kind != Kind.READ && kind != Kind.EXECUTED);
    }

    private KeyPosition position() {
        return List.of(
                        KeyPosition.END,
                        KeyPosition.END,
                        new KeyPosition(1, ""),
                        new KeyPosition(1, ""),
                        new KeyPosition(0, "key"))
                .get(random.nextInt(5));
    }

    private CommandOutcome refusal(Migration at) {
        return at.record().isOfCustomer() && random.nextInt(3) == 0
                ? new CommandOutcome(false, MigrationSamples.owner(Role.OWNER, SOURCE_EPOCH - 1), 0)
                : MigrationSamples.refusal(at.epoch() + random.nextInt(2));
    }

    private Step begin(Instant now) {
        MigrationRecord ofItem = MigrationSamples.record(
                random.nextBoolean() ? Verdict.CONFIDENT : Verdict.PROBATION, Optional.empty(), new Origin("RUN", ""));
        MigrationRecord record = random.nextBoolean() ? ofItem : ofItem.ofCustomer();
        if (random.nextInt(4) > 0) {
            return protocol.begin(record, now);
        }
        List<MigrationState> states = Arrays.stream(MigrationState.values())
                .filter(state -> !state.isTerminal() && state != MigrationState.PLANNED)
                .toList();
        MigrationRecord left = record.moved(states.get(random.nextInt(states.size())), "", START)
                .frozenAt(3);
        return protocol.takeOver(MigrationSamples.stored(left, 100), "executor-2", now);
    }

    /** A signal that is listed for the phase, more often than not the one that leads on. */
    private Signal next(Migration at) {
        List<Kind> listed = requireNonNull(LISTED.get(at.phase())).stream()
                .filter(kind -> mayCome(kind, at))
                .toList();
        List<Kind> good = listed.stream().filter(LEADING_ON::contains).toList();
        if (listed.contains(Kind.FAILED) && (at.attempt() > 0 ? random.nextInt(3) > 0 : random.nextInt(20) == 0)) {
            return signal(Kind.FAILED, at);
        }
        boolean leadOn = random.nextInt(10) < 7 && !good.isEmpty();
        return signal(leadOn ? good.get(0) : listed.get(random.nextInt(listed.size())), at);
    }

    private Signal signal(Kind kind, Migration at) {
        long ticket = at.ticket();
        return switch (kind) {
            case PERSISTED -> new Signal.Persisted(ticket, written(at), prepared(at));
            case REMOVED -> new Signal.Removed(ticket);
            case SEEN -> new Signal.Seen(ticket, seen(at));
            case DECLINED -> new Signal.Declined(ticket, "the map moved on");
            case READ -> read(at);
            case EXECUTED -> new Signal.Executed(ticket, obeyed(at));
            case KEYS_READ ->
                new Signal.KeysRead(
                        ticket,
                        new KeyPage(KeyPosition.START, position(), List.of()),
                        at.phaseSince().toEpochMilli());
            case KEYS_WRITTEN -> new Signal.KeysWritten(ticket, position());
            case LISTED ->
                new Signal.Listed(
                        ticket,
                        random.nextBoolean() ? List.of() : List.of(at.record().item()));
            case REJECTED -> new Signal.Rejected(ticket, refusal(at));
            case FAILED -> new Signal.Failed(ticket, "no answer");
            case WOKEN -> new Signal.Woken();
            case PROMOTED -> new Signal.Promoted();
            case ABORT -> new Signal.Abort("operator");
            case EVICT -> new Signal.Evict();
        };
    }

    private Optional<CommandOutcome> prepared(Migration at) {
        boolean answers = at.phase() == Phase.CUTTING_OVER && random.nextInt(4) > 0;
        return answers ? Optional.of(obeyed(at)) : Optional.empty();
    }

    private CommandOutcome obeyed(Migration at) {
        long version = random.nextInt(8) == 0 ? 2 : 3;
        if (at.phase() == Phase.FREEZING && random.nextInt(20) == 0) {
            return new CommandOutcome(true, MigrationSamples.owner(Role.FROZEN, SOURCE_EPOCH - 1), version);
        }
        boolean brings = (at.phase() == Phase.FREEZING || at.phase() == Phase.FETCHING) && random.nextInt(8) > 0;
        return brings
                ? MigrationSamples.frozen(version, Optional.of(MigrationSamples.copy(version)))
                : MigrationSamples.outcome(true, version);
    }

    private Signal read(Migration at) {
        boolean foreign = random.nextInt(12) == 0;
        boolean empty = random.nextInt(12) == 0;
        long version = random.nextInt(4) == 0 ? 4 : 3;
        boolean deleted = (at.phase() == Phase.READING || at.phase() == Phase.OBSERVING) && random.nextInt(20) == 0;
        long behind = random.nextInt(3) == 0 ? 1 : 0;
        return new Signal.Read(
                at.ticket(),
                perhapsTied(MigrationSamples.held(
                        foreign ? Role.RELEASED : Role.OWNER,
                        epochAtSource(at),
                        empty
                                ? Optional.empty()
                                : Optional.of(
                                        deleted ? MigrationSamples.tombstone(version) : MigrationSamples.copy(version)),
                        0)),
                Optional.of(MigrationSamples.held(
                        Role.SHADOW, Optional.of(MigrationSamples.copy(version - behind)), random.nextInt(3))),
                at.phaseSince().toEpochMilli());
    }

    private PartitionStore.Held perhapsTied(PartitionStore.Held held) {
        return new PartitionStore.Held(
                held.own(), held.effective(), held.snapshot(), held.shadowReads(), random.nextInt(20) == 0);
    }

    private StoredRecord written(Migration at) {
        MigrationRecord record = at.phase()
                .written()
                .map(state -> at.record().moved(state, at.cause().name(), at.phaseSince()))
                .orElse(at.record());
        return MigrationSamples.stored(record, at.revision() + 1);
    }

    private Optional<StoredRecord> seen(Migration at) {
        return switch (random.nextInt(6)) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(MigrationSamples.stored(at.record().claimedBy("executor-3"), 200));
            case 2 -> Optional.of(written(at));
            case 3 -> Optional.of(MigrationSamples.stored(at.record().moved(MigrationState.COMMITTED, "", START), 200));
            case 4 -> Optional.of(MigrationSamples.stored(at.record().moved(MigrationState.COOLDOWN, "", START), 200));
            default -> Optional.of(MigrationSamples.stored(at.record(), 200));
        };
    }

    private long epochAtSource(Migration at) {
        if (random.nextInt(at.attempt() > 0 ? 3 : 20) == 0) {
            return SOURCE_EPOCH - 1;
        }
        return at.phase() == Phase.READING && random.nextInt(40) == 0 ? at.epoch() + 1 : SOURCE_EPOCH;
    }
}
