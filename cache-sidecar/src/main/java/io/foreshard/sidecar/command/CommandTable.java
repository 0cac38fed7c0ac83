package io.foreshard.sidecar.command;

import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.command.Expiries.Unit;
import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that work, and no others: COMMAND lists just these. Immutable and thread-safe. */
final class CommandTable {

    private static final List<String> READ = List.of("readonly", "fast");
    private static final List<String> SCAN = List.of("readonly");
    private static final List<String> WRITE = List.of("write", "denyoom", "fast");
    private static final List<String> SCRIPT = List.of("noscript", "stale");
    private static final List<String> CONNECTION = List.of("loading", "stale", "fast");
    private static final List<String> BEFORE_LOGIN = List.of("noscript", "loading", "stale", "fast", "no_auth");

    private final Map<String, Command> commands = new LinkedHashMap<>();
    private String group = "string";

    CommandTable(CommandPlanner.Services services) {
        addStrings();
        StringRanges.addTo(new CommandSection("string", commands));
        BitCommands.addTo(new CommandSection("bitmap", commands));
        HashCommands.addTo(new CommandSection("hash", commands));
        ListCommands.addTo(new CommandSection("list", commands));
        SetCommands.addTo(new CommandSection("set", commands));
        SortedSetCommands.addTo(new CommandSection("sorted-set", commands));
        KeyCopies.addTo(new CommandSection("generic", commands));
        group = "generic";
        addGeneric();
        Scans scans = new Scans(services.keys(), services.listings());
        add("scan", -2, SCAN, 0, "Lists keys page by page", scans::scan);
        add("keys", 2, SCAN, 0, "Lists keys", scans::keys);
        add("foreshard.key", 2, SCAN, 1, "Shows what the key rules make of a key", services.keys()::explain);
        add("foreshard.near", -2, READ, -1, "Returns the first key that would start here", services.keys()::near);
        addHomes(services.homes());
        group = "transactions";
        addTransactions(services.multiAsBatch(), services.keptAfterEnd());
        group = "scripting";
        addScripts(new ScriptCommands(commands::get));
        group = "connection";
        addConnection();
        group = "server";
        addServer(services);
    }

    private void addStrings() {
        add("get", 2, READ, 1, "Returns the string value of a key", Reads::get);
        add("mget", -2, READ, -1, "Returns the string values of keys", Reads::mget);
        add("strlen", 2, READ, 1, "Returns the length of a string", Reads::strlen);
        add("set", -3, WRITE, 1, "Sets a string", Writes::set);
        add("setex", 4, WRITE, 1, "Sets a string and its time to live in seconds", a -> Writes.setex(a, Unit.EX));
        add("psetex", 4, WRITE, 1, "Sets a string and its time to live in milliseconds", a -> Writes.setex(a, Unit.PX));
        add("setnx", 3, WRITE, 1, "Sets a string if the key does not exist", Writes::setnx);
        add("getset", 3, WRITE, 1, "Sets a string and returns the previous one", Writes::getset);
        add("incrbyfloat", 3, WRITE, 1, "Adds to a number", Floats::incrbyfloat);
        add("getdel", 2, WRITE, 1, "Returns a string and deletes it", Writes::getdel);
        add("getex", -2, WRITE, 1, "Returns a string and sets its time to live", Writes::getex);
        CommandSection strings = new CommandSection(group, commands);
        strings.write("mset", -3, Keys.EVERY_OTHER, "Sets strings", Writes::mset);
        strings.write("msetnx", -3, Keys.EVERY_OTHER, "Sets strings if none of the keys exists", Writes::msetnx);
        add("incr", 2, WRITE, 1, "Adds one to an integer", a -> Writes.add(a, 1));
        add("decr", 2, WRITE, 1, "Takes one from an integer", a -> Writes.add(a, -1));
        add("incrby", 3, WRITE, 1, "Adds to an integer", a -> Writes.add(a, a.integer(2)));
        add("decrby", 3, WRITE, 1, "Takes from an integer", Writes::decrby);
        add("append", 3, WRITE, 1, "Appends to a string", Writes::append);
    }

    private void addGeneric() {
        add("exists", -2, READ, -1, "Counts the keys that exist", Reads::exists);
        add("ttl", 2, READ, 1, "Returns the time to live in seconds", Reads::ttl);
        add("pttl", 2, READ, 1, "Returns the time to live in milliseconds", Reads::pttl);
        add("type", 2, READ, 1, "Returns the type of a value", Reads::type);
        add("del", -2, WRITE, -1, "Deletes keys", Writes::delete);
        add("unlink", -2, WRITE, -1, "Deletes keys", Writes::delete);
        String seconds = "Sets the time to live in seconds";
        String millis = "Sets the time to live in milliseconds";
        add("expire", -3, WRITE, 1, seconds, a -> Writes.expire(a, Unit.EX));
        add("pexpire", -3, WRITE, 1, millis, a -> Writes.expire(a, Unit.PX));
        add("expireat", -3, WRITE, 1, seconds, a -> Writes.expire(a, Unit.EXAT));
        add("pexpireat", -3, WRITE, 1, millis, a -> Writes.expire(a, Unit.PXAT));
        add("persist", 2, WRITE, 1, "Removes the time to live", Writes::persist);
        add("touch", -2, READ, -1, "Counts the keys that exist", Reads::exists);
        add("expiretime", 2, READ, 1, "Returns the time of the expiry in seconds", a -> Reads.expiryTime(a, 1000));
        add("pexpiretime", 2, READ, 1, "Returns the time of the expiry in milliseconds", a -> Reads.expiryTime(a, 1));
    }

    private void addHomes(HomeCommands homes) {
        add("foreshard.home", -2, SCAN, 1, "Returns the partition that owns a key", homes::home);
        add("foreshard.server", 3, SCAN, 0, "Says whether a partition's server may be used", homes::server);
        add(
                "foreshard.authority",
                2,
                SCAN,
                0,
                "Returns the private authority of a partition's server",
                homes::authority);
        add("foreshard.find", -3, SCAN, 1, "Returns the customer who has a value in a column", homes::find);
        add("foreshard.signup", 2, WRITE, 1, "Gives a new customer of a table group a home", homes::signUp);
        add("foreshard.access", 4, READ, 1, "Logs an access made at the partition", homes::access);
    }

    private void addTransactions(boolean asBatch, Duration keptAfterEnd) {
        answer("multi", 1, CONNECTION, "Starts a transaction", (a, s) -> TransactionCommands.multi(s, asBatch));
        add("exec", 1, CONNECTION, 0, "Executes a transaction", TransactionCommands::exec);
        answer("discard", 1, CONNECTION, "Discards a transaction", TransactionCommands::discard);
        add(
                "watch",
                -2,
                READ,
                -1,
                "Makes the next transaction depend on keys being unchanged",
                a -> TransactionCommands.watch(a, keptAfterEnd));
        answer("unwatch", 1, CONNECTION, "Forgets the watched key", TransactionCommands::unwatch);
    }

    private void addScripts(ScriptCommands scripts) {
        add("eval", -3, SCRIPT, 0, "Runs a Lua script on one customer's keys", scripts::eval);
        add("evalsha", -3, SCRIPT, 0, "Runs a cached Lua script on one customer's keys", scripts::eval);
        add("eval_ro", -3, SCRIPT, 0, "Runs a Lua script that only reads", scripts::eval);
        add("evalsha_ro", -3, SCRIPT, 0, "Runs a cached Lua script that only reads", scripts::eval);
        add("script", -2, SCRIPT, 0, "Loads, looks up or forgets cached scripts", scripts::script);
    }

    private void addConnection() {
        answer("ping", -1, CONNECTION, "Answers", ConnectionCommands::ping);
        answer("echo", 2, CONNECTION, "Answers the given text", (a, s) -> new Reply.Bulk(a.bytes(1)));
        answer("hello", -1, BEFORE_LOGIN, "Chooses the protocol and logs in", ConnectionCommands::hello);
        answer("auth", -2, BEFORE_LOGIN, "Logs in", ConnectionCommands::auth);
        answer("reset", 1, BEFORE_LOGIN, "Makes the connection like a new one", (a, s) -> s.reset());
        answer("acl", -2, CONNECTION, "Returns the user of this connection", ConnectionCommands::acl);
        add("quit", -1, BEFORE_LOGIN, 0, "Closes the connection", a -> Plan.Answer.thenClose(Reply.OK));
        answer("select", 2, CONNECTION, "Selects a database", ConnectionCommands::select);
        answer("client", -2, CONNECTION, "About this connection", ConnectionCommands::client);
        answer("config", -2, CONNECTION, "Returns the settings that clients need", ConnectionCommands::config);
        answer("readonly", 1, CONNECTION, "Bounded-staleness reads", (a, s) -> s.readMode(ReadMode.BOUNDED));
        answer("readwrite", 1, CONNECTION, "Strict reads", (a, s) -> s.readMode(ReadMode.STRICT));
    }

    private void addServer(CommandPlanner.Services services) {
        Answerer command = (a, s) -> CommandDocs.describe(a, commands);
        Answerer info = (a, s) -> new Reply.Verbatim(services.info().apply(a.wordsFrom(1)));
        answer("command", -1, CONNECTION, "Returns information about commands", command);
        answer("info", -1, CONNECTION, "Returns information about the server", info);
        answer(
                "time",
                1,
                CONNECTION,
                "Returns the time of this sidecar",
                (a, s) -> ConnectionCommands.time(services.clock().instant()));
        answer("slowlog", -2, CONNECTION, "Returns the latest slow commands", services.slowLog()::command);
    }

    /** Answers without reading any item. */
    private interface Answerer {
        Reply answer(Arguments arguments, ClientSession session) throws CommandException;
    }

    private void answer(String name, int arity, List<String> flags, String summary, Answerer answerer) {
        add(name, arity, flags, 0, summary, a -> new Plan.Answer(answerer.answer(a, a.session())));
    }

    /** @param lastKey 0 for no key, 1 or 2 for so many arguments, -1 for all arguments */
    private void add(String name, int arity, List<String> flags, int lastKey, String summary, Command.Planner planner) {
        int one = lastKey == 0 ? 0 : 1;
        commands.put(name, new Command(name, arity, flags, one, lastKey, one, group, summary, planner));
    }

    /** The command of this name in any case, or null. */
    @Nullable
    Command find(String name) {
        return commands.get(name.toLowerCase(Locale.ROOT));
    }
}
