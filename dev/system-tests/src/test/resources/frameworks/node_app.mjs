// connect-redis, redis-semaphore and rate-limiter-flexible in two regions: node node_app.mjs PORT PORT
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { RedisStore } from 'connect-redis';
import Redis from 'ioredis';
import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { createClient } from 'redis';
import { Mutex } from 'redis-semaphore';

const ports = process.argv.slice(2).map(Number);

async function move() {
    console.log('move');
    await once(process.stdin, 'data');
}

async function sessions() {
    const [us, eu] = await Promise.all(
        ports.map(async (port) => new RedisStore({ client: await createClient({ url: `redis://127.0.0.1:${port}` }).connect() })),
    );
    await us.set('id1', { user: 'ann', cookie: {} });
    await move();
    await eu.touch('id1', { cookie: {} });
    assert.equal((await eu.get('id1')).user, 'ann');
    assert.deepEqual(await eu.ids(), ['id1']);
    await us.destroy('id1');
    assert.ok(!(await eu.get('id1')));
}

async function lock(clients) {
    // The defaults of ten seconds could run out on a busy machine.
    const mutexOn = (client) => new Mutex(client, 'order-7', { lockTimeout: 60_000, acquireTimeout: 60_000 });
    const first = mutexOn(clients[0]);
    await clients[0].set('node-count', 0);
    await first.acquire();
    await move();
    const counting = clients.map(async (client) => {
        for (let i = 0; i < 10; i++) {
            const mutex = mutexOn(client);
            await mutex.acquire();
            await client.set('node-count', Number(await client.get('node-count')) + 1);
            await mutex.release();
        }
    });
    await first.release();
    await Promise.all(counting);
    assert.equal(await clients[1].get('node-count'), '20');
}

async function rateLimit(clients) {
    const limiters = clients.map((storeClient) => new RateLimiterRedis({ storeClient, points: 10, duration: 600 }));
    await limiters[0].consume('ann');
    await move();
    const attempts = await Promise.allSettled(Array.from({ length: 30 }, (_, i) => limiters[i % 2].consume('ann')));
    attempts.forEach((attempt) => assert.ok((attempt.value ?? attempt.reason) instanceof RateLimiterRes, attempt.reason));
    assert.equal(attempts.filter((attempt) => attempt.status === 'fulfilled').length, 9);
    assert.equal((await limiters[1].get('ann')).consumedPoints, 31);
}

const clients = ports.map((port) => new Redis(port, '127.0.0.1'));
await sessions();
await lock(clients);
await rateLimit(clients);
console.log('ok');
process.exit(0);
