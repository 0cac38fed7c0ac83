package io.foreshard.partitions.redis;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The programs of the store, each one atomic step. Loaded by their digest, so releases do not mix them up. */
enum RedisScripts {
    INITIALIZE("initialize"),
    APPLY("apply", resource("mutation.lua")),
    INQUIRE("inquire", resource("incarnation.lua")),
    EXECUTE("execute"),
    READ("read"),
    READ_VALUES("read_values", resource("probes.lua")),
    ASSIGN("assign"),
    HAND_OVER("hand_over"),
    KEEP("keep"),
    DISOWN("disown"),
    CUSTOMER_RECORD("customer_record", resource("customer.lua")),
    SWAP_CUSTOMER("swap_customer", resource("customer.lua")),
    READ_KEYS("read_keys", resource("customer.lua")),
    LIST_KNOWN("list_known"),
    LIST("list"),
    LIST_ALL("list_all"),
    LIST_CUSTOMERS("list_customers"),
    NOTE_HOMES("note_homes"),
    CHANGES("changes"),
    SWEEP("sweep"),
    RAISE_HORIZON("raise_horizon"),
    SEARCH_ENDED("search_ended"),
    FORGET_ITEMS("forget_items"),
    FORGET_CUSTOMERS("forget_customers"),
    SET_HOME("set_home"),
    ERASE_ITEMS("erase_items"),
    ERASE_REPLIES("erase_replies"),
    STAMP("stamp", resource("incarnation.lua")),
    SNAPSHOT("snapshot", resource("incarnation.lua")),
    LIST_OWNERS("list_owners"),
    READ_RECORDS("read_records"),
    REPLACE_RECORD("replace_record"),
    PING("ping"),
    TAKE_TURN("take_turn"),
    BACKLOG("backlog"),
    CAP_LOG("cap_log"),
    CLOSE_GAP("close_gap"),
    TRIM("trim"),
    HAS_OPERATION_IDS("conversion/has_operation_ids"),
    TRIM_OPERATION_IDS("conversion/trim_operation_ids"),
    RAISE_SCHEMA("conversion/raise_schema"),
    COMPLETE_LISTS("conversion/complete_lists");

    private final String source;
    private final String digest;

    RedisScripts(String name) {
        this(name, "");
    }

    /** @param functions that it calls, besides those that all scripts share */
    RedisScripts(String name, String functions) {
        this.source = resource("prelude.lua") + functions + "local function run()\n" + resource(name + ".lua")
                + "\nend\nlocal answer = run()\n" + resource("primary.lua") + "return answer\n";
        this.digest = sha1(source);
    }

    byte[] source() {
        return source.getBytes(StandardCharsets.UTF_8);
    }

    byte[] digest() {
        return digest.getBytes(StandardCharsets.US_ASCII);
    }

    private static String resource(String file) {
        try {
            return Resources.toString(Resources.getResource(RedisScripts.class, file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String sha1(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-1", e);
        }
    }
}
