// Ten logins with 20 requests each, with the guide's recipe as local-sessions.mjs: node express_logins.mjs PORT
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { RedisStore } from 'connect-redis';
import session from 'express-session';
import { createClient } from 'redis';
import { localIds } from './local-sessions.mjs';

const client = await createClient({ url: `redis://127.0.0.1:${process.argv[2]}` }).connect();
const sessions = session({
    store: new RedisStore({ client }),
    genid: await localIds(client),
    secret: 'test',
    resave: false,
    saveUninitialized: false,
});

function serve(request, response) {
    if (request.url !== '/login') {
        response.end(request.session.user);
        return;
    }
    request.session.regenerate(() => {
        request.session.user = 'ann';
        response.end(request.sessionID);
    });
}

const server = createServer((request, response) => sessions(request, response, () => serve(request, response)));
await once(server.listen(0, '127.0.0.1'), 'listening');
const site = `http://127.0.0.1:${server.address().port}`;

for (let i = 0; i < 10; i++) {
    const login = await fetch(`${site}/login`, { method: 'POST' });
    const id = await login.text();
    const headers = { cookie: login.headers.get('set-cookie').split(';')[0] };
    for (let request = 0; request < 20; request++) {
        assert.equal(await (await fetch(site, { headers })).text(), 'ann');
    }
    console.log(id);
}
process.exit(0);
