// node-redis against a running sidecar, in both protocols: node suite.mjs PORT. Says "ok", or throws.
import assert from 'node:assert/strict';
import { createClient } from '@redis/client';

const port = Number(process.argv[2]);

async function strings(client, c) {
    assert.equal(await client.set(`${c}:a`, '1'), 'OK');
    assert.equal(await client.get(`${c}:a`), '1');
    assert.equal(await client.get(`${c}:none`), null);
    assert.equal(await client.set(`${c}:a`, '2', { condition: 'NX' }), null);
    assert.equal(await client.set(`${c}:a`, '2', { expiration: { type: 'EX', value: 100 } }), 'OK');
    assert.ok((await client.ttl(`${c}:a`)) > 90);
    assert.equal(await client.incrBy(`${c}:a`, 40), 42);
    assert.deepEqual(await client.mGet([`${c}:a`, `${c}:none`]), ['42', null]);
    assert.deepEqual(await Promise.all([1, 2, 3].map(() => client.incr(`${c}:n`))), [1, 2, 3]);
    assert.equal(await client.del([`${c}:a`, `${c}:none`]), 1);
}

async function hashes(client, c) {
    assert.equal(await client.hSet(`${c}:h`, { name: 'Ann', city: 'Köln', visits: 1 }), 3);
    assert.equal(await client.hIncrBy(`${c}:h`, 'visits', 2), 3);
    assert.deepEqual({ ...(await client.hGetAll(`${c}:h`)) }, { name: 'Ann', city: 'Köln', visits: '3' });
    assert.deepEqual(await client.hmGet(`${c}:h`, ['name', 'none']), ['Ann', null]);
    assert.equal(await client.hExists(`${c}:h`, 'name'), 1);
    assert.equal(await client.hLen(`${c}:h`), 3);
    assert.equal(await client.hDel(`${c}:h`, ['name', 'none']), 1);
    await assert.rejects(client.get(`${c}:h`), /WRONGTYPE/);
}

async function listing(client, c) {
    const found = [];
    for await (const keys of client.scanIterator({ MATCH: `${c}:*`, COUNT: 10 })) {
        found.push(...keys);
    }
    assert.deepEqual(found.sort(), [`${c}:h`, `${c}:n`]);
}

async function transactions(client, c) {
    await assert.rejects(client.multi().set(`${c}:t`, '1').get(`other-${c}:u`).exec());
    assert.equal(await client.get(`${c}:t`), null);
    assert.deepEqual(await client.multi().set(`${c}:t`, '1').get(`${c}:t`).get(`${c}:u`).exec(), ['OK', '1', null]);
}

for (const RESP of [2, 3]) {
    const client = createClient({ RESP, socket: { host: '127.0.0.1', port, reconnectStrategy: false } });
    client.on('error', (error) => assert.fail(error));
    await client.connect();
    for (const part of [strings, hashes, listing, transactions]) {
        await part(client, `node${RESP}`);
    }
    await client.close();
}
console.log('ok');
