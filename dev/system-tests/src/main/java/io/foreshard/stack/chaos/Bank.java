package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Tasks;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Clients in every region move money between two accounts of a customer, by transactions and scripts, and read both. Whatever becomes of a transfer, the
 * sum must stay the same. A failed command is left out. Threads of its own.
 */
final class Bank implements AutoCloseable {
    private static final int CUSTOMERS = 3;
    private static final int THINK_MILLIS = 200;
    private static final String TRANSFER =
            "redis.call('decrby', KEYS[1], ARGV[1]) return redis.call('incrby', KEYS[2], ARGV[1])";

    private final Tasks clients = new Tasks("chaos-bank", 100);
    private final AtomicLong transfers = new AtomicLong();
    private final AtomicLong sums = new AtomicLong();
    private final Operator operator;
    private volatile boolean isStopped;

    Bank(Operator operator) {
        this.operator = operator;
    }

    /** Returns the accounts, those of one customer side by side. They begin at zero. */
    static List<ItemId> items() {
        return IntStream.range(0, 2 * CUSTOMERS)
                .mapToObj(i -> new ItemId("bank-" + i / 2, i % 2 == 0 ? "checking" : "savings"))
                .toList();
    }

    void start(LocalStack stack, long seed) {
        for (Region region : stack.configuration().regions()) {
            int port = stack.sidecarPort(region);
            clients.start(() -> work(port, new Random(seed * 31 + region.name().hashCode())));
        }
    }

    private void work(int port, Random random) throws InterruptedException {
        while (!isStopped) {
            try (Jedis jedis = new Jedis("127.0.0.1", port, SidecarConnection.ANSWER_MILLIS)) {
                jedis.readwrite();
                while (!isStopped) {
                    int first = 2 * random.nextInt(CUSTOMERS);
                    operate(
                            jedis,
                            random,
                            items().get(first).key(),
                            items().get(first + 1).key());
                    TimeUnit.MILLISECONDS.sleep(random.nextInt(THINK_MILLIS));
                }
            } catch (JedisException _) {
                TimeUnit.MILLISECONDS.sleep(THINK_MILLIS);
            }
        }
    }

    private void operate(Jedis jedis, Random random, String checking, String savings) {
        long amount = random.nextLong(1, 1_000);
        switch (random.nextInt(5)) {
            case 0 -> count(jedis.eval(TRANSFER, 2, checking, savings, Long.toString(amount)) != null);
            case 1 -> {
                Transaction transaction = jedis.multi();
                transaction.incrBy(checking, amount);
                transaction.decrBy(savings, amount);
                count(transaction.exec() != null);
            }
            case 2 -> {
                jedis.watch(checking, savings);
                List<@Nullable String> read = jedis.mget(checking, savings);
                Transaction transaction = jedis.multi();
                transaction.mset(
                        checking,
                        Long.toString(balance(read.get(0)) - amount),
                        savings,
                        Long.toString(balance(read.get(1)) + amount));
                count(transaction.exec() != null);
            }
            default -> {
                List<@Nullable String> read = jedis.mget(checking, savings);
                sums.incrementAndGet();
                if (balance(read.get(0)) + balance(read.get(1)) != 0) {
                    operator.note(
                            Violation.Kind.TORN, checking, "it and " + savings + " must add up to 0, but were " + read);
                }
            }
        }
    }

    private void count(boolean isDone) {
        transfers.addAndGet(isDone ? 1 : 0);
    }

    private static long balance(@Nullable String value) {
        return value == null ? 0 : Long.parseLong(value);
    }

    String summary() {
        return transfers.get() + " transfers between two keys, and " + sums.get() + " checks of their sum";
    }

    @Override
    public void close() {
        isStopped = true;
        clients.close();
    }
}
