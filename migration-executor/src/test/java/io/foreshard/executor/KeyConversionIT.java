package io.foreshard.executor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.members.KeyLayoutRegister;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.partitions.AsyncPartitionStore;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How {@code foreshard init} gives the long and binary keys of earlier releases to their customers. */
class KeyConversionIT extends InitFixture {

    @Test
    void long_and_binary_keys_go_to_their_customers_with_their_expiry_from_both_kinds_of_store() {
        returnToFormerKeys();
        var expiry = new Mutation.Expiry.At(System.currentTimeMillis() + 3_600_000);
        List<String> names = IntStream.range(0, 24)
                .mapToObj(n ->
                        "c" + n + ":" + List.of("\u00ff", "q".repeat(600), "").get(n % 3))
                .toList();
        for (String name : names) {
            var value = new ItemValue.StringValue(Bytes.utf8(name));
            client.write(former(name), new Mutation.Put(value, expiry, Mutation.Condition.ALWAYS, false));
        }
        assertEquals(
                Set.of(AP, EU, US),
                names.stream()
                        .map(name -> client.home(former(name)).partition())
                        .collect(Collectors.toSet()));
        client.put(former("gone:\u00ff"), "deleted");
        client.write(former("gone:\u00ff"), new Mutation.Delete(false));
        // A run that was killed has written this key, and not yet deleted it.
        client.put(present(names.get(0)), "half done");
        ItemId frozen = former(names.get(1));
        Fence fence = new Fence(client.map().currentEpoch() + 1, 1);
        assertTrue(
                storeOf(frozen).execute(frozen, new StoreCommand.Freeze(fence)).done());

        assertTrue(succeed("init").contains("belong to their customers; 24 converted"));

        for (String name : names) {
            assertEquals(name.substring(0, name.indexOf(':')), present(name).customerId());
            assertEquals(Optional.of(name), client.get(present(name)));
            ItemSnapshot stored =
                    storeOf(present(name)).inspect(present(name)).snapshot().orElseThrow();
            assertEquals(OptionalLong.of(expiry.epochMillis()), stored.expiresAtMillis());
            assertEquals(Optional.empty(), client.get(former(name)));
        }
        assertEquals(Optional.empty(), client.get(present("gone:\u00ff")));
        assertEquals(KeyLayout.CURRENT, new KeyRuleRegister(etcd).read().layout());
        assertFalse(succeed("init").contains("keys:"));
    }

    @Test
    void keys_are_converted_only_without_release_0_6_and_again_after_its_return() {
        returnToFormerKeys();
        String name = "anna:\u00ff";
        client.put(former(name), "first");
        PartitionId forbidden = client.home(present(name)).partition();
        PartitionId pin = client.otherThan(forbidden);
        succeed("policy", "set", "anna", "--customers", "anna", "--pin", pin.name());
        put(keys.sidecars() + "1", "\"id\":\"ap-south-17\",\"protocolLevel\":3");

        assertTrue(succeed("init").contains("release 0.6 is running; upgrade sidecar ap-south-17"));

        assertEquals(KeyLayout.FORMER, new KeyRuleRegister(etcd).read().layout());
        assertEquals(Optional.of("first"), client.get(former(name)));
        delete(keys.sidecars() + "1");
        assertTrue(succeed("check").contains("WARNING keys: long and binary keys do not belong"));
        assertRefused("run foreshard init once no process", "policy", "violations", "--stores-only");
        assertRefused("run foreshard init once no process", "erase", "bert", "--yes", "--timeout", "1");

        succeed("init");
        assertEquals(Optional.of("first"), client.get(present(name)));
        assertEquals(pin, client.home(present(name)).partition());
        succeed("policy", "remove", "anna");

        put(keys.keyRules(), "\"rules\":[]"); // as a sidecar of release 0.6 does when it starts
        assertEquals(KeyLayout.CHANGING, new KeyRuleRegister(etcd).read().layout());
        client.put(former(name), "second");
        succeed("init");
        assertEquals(Optional.of("second"), client.get(present(name)));
    }

    @Test
    void a_long_key_whose_customer_was_not_kept_stays_under_its_former_item() {
        returnToFormerKeys();
        String customer = "c".repeat(120);
        ItemId opaque = former(customer + ":" + "q".repeat(600));
        client.put(opaque, "kept");
        ItemId deleted = former(customer + ":" + "r".repeat(600));
        client.put(deleted, "gone");
        client.write(deleted, new Mutation.Delete(false));

        succeed("init");

        long revision = new KeyRuleRegister(etcd).read().layoutRevision();
        var left = new KeyLayoutRegister(etcd).unconverted(revision).orElseThrow();
        assertTrue(left.contains(opaque) && !left.contains(deleted));
        assertEquals(Optional.of("kept"), client.get(opaque));
        assertTrue(KeyStep.doubtAbout(customer, etcd).isPresent());
        assertEquals(Optional.empty(), KeyStep.doubtAbout("anna", etcd));

        client.write(opaque, new Mutation.Delete(false));
        client.put(deleted, "again");
        put(keys.keyRules(), "\"rules\":[]"); // as a sidecar of release 0.6 does when it starts
        succeed("init");

        long later = new KeyRuleRegister(etcd).read().layoutRevision();
        var both = new KeyLayoutRegister(etcd).unconverted(later).orElseThrow();
        assertTrue(both.contains(opaque) && both.contains(deleted), "a sidecar without etcd may write the former");
    }

    private void returnToFormerKeys() {
        delete(keys.keyLayout());
    }

    private static ItemId former(String key) {
        return new FormerItems(KeyRules.NONE).of(0, key.getBytes(ISO_8859_1));
    }

    private static ItemId present(String key) {
        return KeyRules.NONE.map(0, key.getBytes(ISO_8859_1)).item();
    }

    private AsyncPartitionStore storeOf(ItemId item) {
        return client.store(client.home(item).partition());
    }
}
