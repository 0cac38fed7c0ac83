package io.foreshard.sidecar.command;

import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Who a connection belongs to, and what it has chosen. Belongs to its event loop. */
public final class ClientSession {

    /** It is kept for as long as the connection lasts. */
    private static final int MAX_NAME_LENGTH = 256;

    private static final Reply WRONG_PASSWORD =
            new Reply.Failure("WRONGPASS invalid username-password pair or user is disabled.");

    /** These libraries pass TRYAGAIN on to their caller. */
    private static final List<String> LIBRARIES_WITHOUT_RETRY =
            List.of("lettuce", "jedis", "ioredis", "node-redis", "redis-py");

    private final long id;
    private final String remoteAddress;
    private final Users users;
    private @Nullable User user;
    private String name = "";
    private ReadMode readMode = ReadMode.DEFAULT;
    private boolean noTouch;
    private boolean mayRepeatPipelines = true;
    private boolean everything;
    private @Nullable Transaction transaction;
    private @Nullable Watch watch;
    private int protocol = 2;
    private int database;
    private Duration loginPause = Duration.ZERO;

    /** @param id unique in the process */
    public ClientSession(long id, String remoteAddress, Users users) {
        this.id = id;
        this.remoteAddress = remoteAddress;
        this.users = users;
        users.anonymous().ifPresent(this::become);
    }

    /** A session of the same user and database. */
    ClientSession copy() {
        ClientSession copy = new ClientSession(id, remoteAddress, users);
        user().ifPresent(copy::become);
        copy.database = database;
        copy.noTouch = noTouch;
        return copy;
    }

    /** As if it had just connected. */
    Reply reset() {
        user = null;
        everything = false;
        readMode = ReadMode.DEFAULT;
        noTouch = false;
        endTransaction();
        name = "";
        protocol = 2;
        database = 0;
        users.anonymous().ifPresent(this::become);
        return new Reply.Simple("RESET");
    }

    private void become(User changed) {
        user = changed;
        everything = changed.mayTouchEverything();
        readMode = changed.readMode();
    }

    /** Empty until it logged in, where that is needed. */
    public Optional<User> user() {
        return Optional.ofNullable(user);
    }

    /** Whether the user may access every key. */
    boolean mayTouchEverything() {
        return everything;
    }

    /** What is queued between MULTI and EXEC; null at other times. */
    @Nullable
    Transaction transaction() {
        return transaction;
    }

    void begin(Transaction opened) {
        transaction = opened;
    }

    /** Forgets the watched key too. */
    void endTransaction() {
        transaction = null;
        watch = null;
    }

    /** The memory that the queued commands hold. */
    public long queuedBytes() {
        return transaction == null ? 0 : transaction.bytes();
    }

    /** Drops the queued commands, if there are any, so that EXEC does nothing. */
    public void abortTransaction(Reply.Failure cause) {
        if (transaction != null) {
            transaction.abort(cause);
        }
    }

    Optional<Watch> watch() {
        return Optional.ofNullable(watch);
    }

    void watch(Watch started) {
        watch = started;
    }

    /** All reads are strict while a key is watched: a cached value may be older than the version that WATCH has seen. */
    public ReadMode readMode() {
        return watch == null ? readMode : ReadMode.STRICT;
    }

    /** Returns whether its accesses count as demand, which they do unless it has sent CLIENT NO-TOUCH ON. */
    public boolean isDemand() {
        return !noTouch;
    }

    /** Returns whether the client may send a whole pipeline again after TRYAGAIN, as go-redis does. */
    public boolean mayRepeatPipelines() {
        return mayRepeatPipelines;
    }

    /** @param name in lower case; frameworks append their own to that of the library */
    Reply library(String name) {
        mayRepeatPipelines = LIBRARIES_WITHOUT_RETRY.stream().noneMatch(name::startsWith);
        return Reply.OK;
    }

    Reply noTouch(String word) throws CommandException {
        noTouch = switch (word) {
            case "on" -> true;
            case "off" -> false;
            default -> throw new CommandException(Arguments.SYNTAX);
        };
        return Reply.OK;
    }

    /** 2 or 3. */
    public int protocol() {
        return protocol;
    }

    int database() {
        return database;
    }

    Reply select(int wanted) {
        database = wanted;
        return Reply.OK;
    }

    long id() {
        return id;
    }

    String remoteAddress() {
        return remoteAddress;
    }

    String name() {
        return name;
    }

    Reply readMode(ReadMode wanted) {
        readMode = wanted;
        return Reply.OK;
    }

    static String checkedName(String wanted) throws CommandException {
        if (wanted.chars().anyMatch(c -> c < '!' || c > '~')) {
            throw new CommandException("ERR Client names cannot contain spaces, newlines or special characters.");
        }
        if (wanted.length() > MAX_NAME_LENGTH) {
            throw new CommandException("ERR Client names cannot be longer than " + MAX_NAME_LENGTH + " characters.");
        }
        return wanted;
    }

    Reply name(String checked) {
        name = checked;
        return Reply.OK;
    }

    Reply authenticate(String userName, byte[] password) {
        if (users.anonymous().isPresent()) {
            return userName.equals("default") ? Reply.OK : WRONG_PASSWORD;
        }
        Optional<User> known = users.authenticate(userName, password);
        known.ifPresent(this::become);
        String host = remoteAddress.replaceFirst(":\\d+$", "");
        loginPause = loginPause.plus(users.pauseAfterLogin(host, known.isPresent()));
        return known.isPresent() ? Reply.OK : WRONG_PASSWORD;
    }

    /** Returns how long the connection has to wait because of its logins since the last call. */
    public Duration takeLoginPause() {
        Duration pause = loginPause;
        loginPause = Duration.ZERO;
        return pause;
    }

    Reply authenticateDefault(byte[] password) {
        return users.anonymous().isPresent()
                ? new Reply.Failure("ERR AUTH <password> called without any password configured for the default user."
                        + " Are you sure your configuration is correct?")
                : authenticate("default", password);
    }

    /** The answer to HELLO. */
    Reply greet(int wanted, String version) {
        protocol = wanted;
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("server"), Reply.Bulk.of("redis"),
                Reply.Bulk.of("version"), Reply.Bulk.of(version),
                Reply.Bulk.of("proto"), new Reply.Amount(wanted),
                Reply.Bulk.of("id"), new Reply.Amount(id),
                Reply.Bulk.of("mode"), Reply.Bulk.of("standalone"),
                Reply.Bulk.of("role"), Reply.Bulk.of("master"),
                Reply.Bulk.of("modules"), new Reply.Array(List.of())));
    }

    /** One line of CLIENT LIST. */
    String describe() {
        User known = user;
        return "id=" + id + " addr=" + remoteAddress + " name=" + name + " flags=" + (noTouch ? "T" : "N") + " db="
                + database + " user="
                + (known == null ? "" : known.name()) + " resp=" + protocol + " mode="
                + readMode.name().toLowerCase(Locale.ROOT);
    }
}
