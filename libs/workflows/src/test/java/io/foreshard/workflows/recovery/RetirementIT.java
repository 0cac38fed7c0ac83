package io.foreshard.workflows.recovery;

import static io.foreshard.workflows.recovery.TwoStores.POSTGRES;
import static io.foreshard.workflows.recovery.TwoStores.REDIS;
import static io.foreshard.workflows.recovery.TwoStores.other;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.recovery.MapRepairs;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.retirement.RetirementCandidates;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.workflows.erasure.CustomerErasure;
import io.foreshard.workflows.erasure.ErasurePlan;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys that have moved and ended, and customers with nothing left, leave etcd and both kinds of store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RetirementIT {
    private static final Mutation COUNT = new Mutation.Add(1);
    private static final Mutation DELETE = new Mutation.Delete(false);

    private final TwoStores world = new TwoStores();
    private final RetirementRegister register = new RetirementRegister(world.etcd);
    private final CustomerAssignments assignments = new CustomerAssignments(world.etcd, world.stores);

    @AfterAll
    void stop() {
        world.close();
    }

    static Stream<PartitionId> partitions() {
        return Stream.of(POSTGRES, REDIS);
    }

    @Test
    void onlyLiveKeysAndTheirCustomersAreLeft() throws InterruptedException {
        Map<ItemId, Long> ended = new HashMap<>();
        List<ItemId> live = new ArrayList<>();
        for (int i = 0; i < 240; i++) {
            ItemId key = world.keyAt(i % 2 == 0 ? POSTGRES : REDIS);
            if (i % 3 == 0) {
                assignAway(key);
            }
            world.write(key, COUNT);
            world.move(key);
            if (i < 12) {
                live.add(key);
            } else {
                ended.put(key, world.write(key, DELETE));
            }
        }

        passes(4);

        Set<String> left = traces();
        ended.keySet().forEach(key -> assertFalse(left.contains(key.customerId()), key.toString()));
        live.forEach(key -> assertEquals(Optional.of(text("1")), valueOf(key)));
        ended.forEach((key, last) -> assertTrue(world.write(key, COUNT) > last));
        assertFalse(register.head().isOpen());
    }

    @Test
    void aYoungEntryStaysAndSoDoesTheHomeOfACustomerWhoHasNotWrittenYet() throws InterruptedException {
        long before = world.etcd.revision();
        ItemId key = movedAndDeleted(POSTGRES);
        ItemId unwritten = world.keyAt(POSTGRES);
        assignAway(unwritten);

        pass(new RetirementPass.Ages(Duration.ZERO, before, before));

        assertTrue(world.map.entryOf(key).isPresent());
        assertEquals(REDIS, world.map.locate(unwritten).home().partition());
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void aKeyThatWasWrittenSinceItsProposalIsThawed(PartitionId byRule) throws InterruptedException {
        ItemId revived = movedAndDeleted(byRule);
        ItemId ended = movedAndDeleted(byRule);
        world.write(revived, COUNT);

        assertEquals(
                List.of(ended),
                new RetirementDriver(world.etcd, world.stores)
                        .retire(candidates(revived, ended))
                        .ended());

        world.write(revived, COUNT);
        assertEquals(Optional.of(text("2")), valueOf(revived));
    }

    @Test
    void anOpenRetirementHoldsItsCustomerUntilAnotherProcessEndsIt() throws InterruptedException {
        ItemId key = leaveOpen(POSTGRES);
        assertEquals(Role.FROZEN, world.store(REDIS).inspect(key).own().role());
        assertThrows(ControlPlaneException.class, () -> assignments.handOver(key.customerId(), REDIS, "test"));

        new RetirementDriver(world.etcd, world.stores).finish();

        assertEquals(
                REDIS, assignments.handOver(key.customerId(), REDIS, "test").partition());
        world.write(key, COUNT);
    }

    @Test
    void anErasureEndsTheRetirementOfItsCustomerFirst() throws InterruptedException {
        ItemId key = leaveOpen(POSTGRES);

        CustomerErasure erasure = CustomerErasure.begin(
                ErasurePlan.of(key.customerId(), world.etcd, world.stores), world.etcd, world.stores, Instant.now());
        assertFalse(register.head().isOpen());
        erasure.closeStores();
        var _ = erasure.eraseData();
        erasure.openStores();
        erasure.finish();
        passes(3);

        assertTrue(world.map.customer(key.customerId()).isPresent(), "its entry dates the erasure");
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void theAuditOfARestoredStoreRemovesWhatWasRetiredSinceItsBackup(PartitionId restored) throws InterruptedException {
        ItemId arrived = world.keyAt(other(restored));
        ItemId left = world.keyAt(restored);
        ItemId assigned = world.keyAt(other(restored));
        ItemId alive = world.keyAt(other(restored));
        assignAway(assigned);
        List.of(arrived, left, assigned, alive).forEach(key -> world.write(key, COUNT));
        List.of(arrived, left, alive).forEach(world::move);
        Runnable restore = world.backUp(restored);
        world.move(assigned);
        List.of(arrived, left, assigned).forEach(key -> world.write(key, DELETE));
        passes(3);
        long floor = world.write(world.keyAt(restored), COUNT) - 1;

        restore.run();
        audit(restored);

        for (ItemId key : List.of(arrived, left, assigned)) {
            assertEquals(List.of(), world.store(restored).listKnown(key.customerId()));
            assertEquals(Optional.empty(), valueOf(key));
        }
        assertEquals(
                Role.RELEASED,
                world.store(restored).inspect(assigned).effective().role());
        assertEquals(Optional.of(text("1")), valueOf(alive));
        assertTrue(world.write(left, COUNT) > floor);
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void theAuditOfAStoreThatHasLostAFreezeRepeatsTheOpenRetirement(PartitionId restored) throws InterruptedException {
        ItemId key = movedAndDeleted(other(restored));
        Runnable restore = world.backUp(restored);
        interrupt(key, restored);

        restore.run();
        audit(restored);

        assertEquals(
                Role.RELEASED, world.store(restored).inspect(key).effective().role());
        new RetirementDriver(world.etcd, world.stores).finish();
        world.write(key, COUNT);
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void endingAnOpenRetirementDoesNotHideAnEarlierOneFromARestoredStore(PartitionId restored)
            throws InterruptedException {
        ItemId key = world.keyAt(other(restored));
        world.write(key, COUNT);
        world.move(key);
        Runnable restore = world.backUp(restored);
        world.write(key, DELETE);
        passes(1);
        var _ = leaveOpen(other(restored));

        restore.run();
        new RetirementDriver(world.etcd, world.stores).finish();

        assertEquals(List.of(), world.store(restored).listKnown(key.customerId()));
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void aCorrectionFromBeforeARetirementHasNoEffect(PartitionId id) throws InterruptedException {
        ItemId key = movedAndDeleted(other(id));
        Home former = world.map.locate(key).home();
        Corrector late = Corrector.of(
                world.etcd,
                world.stores,
                Map.of(id, world.store(id).records(Optional.empty()).orElseThrow()));
        OwnerRecord owner = world.store(id).inspect(key).own();
        passes(2);

        assertFalse(late.apply(new Correction.Replace(id, key, ItemRecord.NONE, owner)));
        assertFalse(late.apply(new Correction.SetHome(id, key.customerId(), former)));
    }

    @Test
    void aCustomerDoesNotReturnToAStoreThatWouldRefuseOneOfItsKeys() throws InterruptedException {
        ItemId key = world.keyAt(POSTGRES);
        assignAway(key);
        world.store(POSTGRES).disownItems(List.of(key), new Home(POSTGRES, Long.MAX_VALUE));

        passes(2);

        world.write(key, COUNT);
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void aChangeOfTheRuleCannotBringARetiredCustomerBack(PartitionId heir) throws InterruptedException {
        long since = world.map.currentEpoch() + 1;
        var _ = movedAndDeleted(heir);
        passes(1);
        Map<String, Home> homes =
                Map.of(world.keyAt(other(heir)).customerId(), new Home(other(heir), world.rule.epoch()));

        assertThrows(StoreException.class, () -> world.store(heir).noteHomes(homes, world.rule.epoch(), since));
        assertEquals(homes, world.store(heir).noteHomes(homes, world.rule.epoch(), world.map.currentEpoch()));
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void aRepairGivesAnEmptyHomeToARetiredKeyThatARestoredEtcdNames(PartitionId byRule) throws InterruptedException {
        ItemId key = movedAndDeleted(byRule);
        Home former = world.map.locate(key).home();
        passes(3);
        assertTrue(
                new MapRepairs(world.etcd).enter(new Correction.EnterItem(key, Optional.empty(), Optional.of(former))));

        RepairRun run = new RepairRun(world.configuration, world.etcd, world.stores, Set.of(), Set.of());
        Findings compared = new Findings(key, new ArrayList<>());
        run.compare(compared);
        run.repair(EnumSet.allOf(Discrepancy.Kind.class), new Findings(key, new ArrayList<>()));

        assertEquals(List.of(Discrepancy.Kind.LOST), compared.remaining());
        assertEquals(Optional.empty(), valueOf(key));
        world.write(key, COUNT);
        assertEquals(Optional.of(text("1")), valueOf(key));
    }

    /** Collects what a repair leaves wrong with one key. */
    private record Findings(ItemId key, List<Discrepancy.Kind> remaining) implements RepairListener {
        @Override
        public void compared(Optional<String> group, int customers) {}

        @Override
        public void repaired(Discrepancy discrepancy) {}

        @Override
        public void remains(Discrepancy discrepancy, Optional<String> obstacle) {
            if (discrepancy.subject().equals(key)) {
                remaining.add(discrepancy.kind());
            }
        }
    }

    private void assignAway(ItemId key) {
        Home byRule = world.rule.homeOf(key);
        PartitionId wanted = other(byRule.partition());
        assertTrue(assignments
                .assign(key.customerId(), byRule, wanted, wanted::equals)
                .isPresent());
    }

    private ItemId movedAndDeleted(PartitionId byRule) throws InterruptedException {
        ItemId key = world.keyAt(byRule);
        world.write(key, COUNT);
        world.move(key);
        world.write(key, DELETE);
        return key;
    }

    private ItemId leaveOpen(PartitionId byRule) throws InterruptedException {
        ItemId key = movedAndDeleted(byRule);
        interrupt(key, other(byRule));
        return key;
    }

    /** Retires the key with a store that fails when it is to forget it. */
    private void interrupt(ItemId key, PartitionId failing) {
        AsyncPartitionStore store = world.store(failing);
        RecordRemoval removal = observed(RecordRemoval.class, store.removal(), Map.of(), method -> {
            if (method.equals("forgetItems")) {
                throw new StoreException(StoreException.Code.UNREACHABLE, "is down", null);
            }
        });
        Map<PartitionId, AsyncPartitionStore> stores = new HashMap<>(world.stores);
        stores.put(failing, observed(AsyncPartitionStore.class, store, Map.of("removal", removal), method -> {}));
        assertThrows(StoreException.class, () -> new RetirementDriver(world.etcd, stores).retire(candidates(key)));
        assertEquals(RetirementHead.Stage.DECIDED, register.head().stage());
    }

    private static <T> T observed(Class<T> type, T real, Map<String, Object> answers, Consumer<String> before) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    before.accept(method.getName());
                    try {
                        return answers.containsKey(method.getName())
                                ? answers.get(method.getName())
                                : method.invoke(real, given);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** etcd has had a stamp confirmed that the store lacks, so a guard closes the store and audits it. */
    private void audit(PartitionId id) {
        Examination before = Examination.of(world.etcd, world.partition(id), world.store(id));
        long epoch = world.map.currentEpoch();
        var _ = new StoreRegister(world.etcd)
                .update(known -> known.issuing("test", epoch).with(id, before.entryAt(epoch)));
        assertEquals(
                StoreVerdict.BEHIND,
                Examination.of(world.etcd, world.partition(id), world.store(id)).verdict());
        try (StoreGuard guard = new StoreGuard(world.partition(id), world.options(id), world.etcd)) {
            guard.runRound();
        }
    }

    private static RetirementCandidates candidates(ItemId... keys) {
        return new RetirementCandidates(List.of(keys), List.of(), Long.MAX_VALUE);
    }

    private void passes(int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            pass(new RetirementPass.Ages(Duration.ZERO, Long.MAX_VALUE, Long.MAX_VALUE));
        }
    }

    private void pass(RetirementPass.Ages ages) {
        assertTrue(
                new RetirementPass(world.etcd, world.stores, ages, plan -> {}).run(world.stores.values(), () -> true));
    }

    /** Returns the customers of which etcd or a store has anything, even a mere fence. */
    private Set<String> traces() {
        Set<String> customers = new TreeSet<>();
        new MapSurvey(world.etcd, world.rule, Optional.empty()).changedSince(0, customers::addAll);
        for (AsyncPartitionStore store : world.stores.values()) {
            AsyncPartitionStore.CustomerPage all = store.listCustomers("", 10_000);
            assertEquals("", all.next());
            customers.addAll(all.customers());
        }
        return customers;
    }

    private Optional<ItemValue> valueOf(ItemId key) {
        Home home = world.map.locate(key).home();
        return ((ReadOutcome.Answered) world.store(home.partition()).read(key, home.epoch())).value();
    }

    private static ItemValue text(String text) {
        return new ItemValue.StringValue(Bytes.utf8(text));
    }
}
