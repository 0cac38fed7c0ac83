// Sends pipelines whose first key is refused, with a client's defaults: node refusals.mjs PORT CLIENT REFUSED_KEY COUNTER TIMES. Prints the last count.
import assert from 'node:assert/strict';
import { createClient } from '@redis/client';
import Redis from 'ioredis';

const [port, name, refused, counter, times] = process.argv.slice(2);

async function nodeRedis() {
    const client = await createClient({ url: `redis://127.0.0.1:${port}` }).connect();
    return {
        pipeline: () => Promise.all([client.incr(refused).catch((error) => error), client.incr(counter)]),
        close: () => client.close(),
    };
}

function ioredis() {
    const client = new Redis(Number(port), '127.0.0.1');
    return {
        pipeline: async () => (await client.pipeline().incr(refused).incr(counter).exec()).map(([error, reply]) => error ?? reply),
        close: () => client.quit(),
    };
}

const client = name === 'ioredis' ? ioredis() : await nodeRedis();
let count;
for (let i = 0; i < Number(times); i++) {
    const replies = await client.pipeline();
    assert.match(replies[0].message, /is changing/);
    count = replies[1];
}
await client.close();
console.log(String(count));
