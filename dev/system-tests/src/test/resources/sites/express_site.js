// The site of SiteComparison in Express. Its argument names the package of Express. PLAIN=1 leaves the middleware out, and req.db is the pool.
'use strict';

const { setTimeout: pause } = require('node:timers/promises');
const express = require(process.argv[2]);
const foreshard = require('foreshard');
const multer = require('multer');
const { Pool } = require('pg');

const pool = new Pool();
const app = express();
const user = (req) => req.get('X-User');

app.use(express.urlencoded({ extended: false }));
if (process.env.PLAIN) {
  app.use((req, res, next) => { req.db = pool; next(); });
} else {
  const lookUps = [{ column: 'users.email', field: 'email' }, { column: 'users.email', field: 'other' }];
  app.use(foreshard({ pool, group: 'site', customer: async (req) => user(req), signUp: /^\/users$/, sequence: 'users_id_seq', lookUps }));
}

const one = async (db, query, ...values) => Object.values((await db.query(query, values)).rows[0])[0];
const note = (req, body, db = req.db) => one(db, 'INSERT INTO notes (user_id, body) VALUES ($1, $2) RETURNING id', user(req), body);
const email = (req) => one(req.db, 'SELECT email FROM users WHERE id = $1', user(req));
const countAsWorker = (id) => one(pool, 'SELECT count(*) FROM notes WHERE id = $1', id);

async function noteInTransaction(req, body, end) {
  const client = await req.db.connect();
  await client.query('BEGIN');
  const id = await note(req, body, client);
  await client.query(end);
  client.release();
  return id;
}

// No handler catches the errors of its queries, so one would end the process under Express 4.
app.all('/up', (req, res) => res.send('ok'));
app.all('/page', (req, res) => req.db.query('SELECT email FROM users WHERE id = $1', [user(req)], (error, { rows }) => res.send(rows[0].email)));
app.all('/raw', express.raw({ type: '*/*', limit: '10mb' }), (req, res) => res.send(String(req.body.length)));
app.all('/job', async (req, res) => res.send(await countAsWorker(await note(req, 'job'))));
app.all('/on_commit', async (req, res) => res.send(await countAsWorker(await noteInTransaction(req, 'on_commit', 'COMMIT'))));

app.all('/upload', multer().single('file'), async (req, res) => {
  await note(req, 'upload');
  res.send(String(req.file.size));
});

app.all('/durable', async (req, res) => {
  await noteInTransaction(req, 'durable', 'COMMIT');
  await noteInTransaction(req, 'undone', 'ROLLBACK');
  res.send('ok');
});

app.all('/failed', async (req, res, next) => {
  await note(req, 'failed');
  next(new Error('the handler fails on purpose'));
});

app.all('/swallowed', async (req, res) => {
  await note(req, 'before');
  await req.db.query('SELECT 1 / 0').catch(() => {});
  await note(req, 'after');
  res.send('ok');
});

app.all('/slow', async (req, res) => {
  await note(req, 'first');
  await pause(500);
  await note(req, 'second', pool);
  res.send('ok');
});

app.all('/afterwards', async (req, res) => {
  await note(req, 'answer');
  res.send('ok');
  await pause(300);
  await note(req, 'afterwards');
});

app.all('/library', async (req, res) => {
  await pause(50);
  await pool.query('SELECT 1');
  res.send('ok');
});

app.all('/export', async (req, res) => {
  for (let line = 0; line < 3; line += 1) {
    res.write(`${await email(req)}\n`);
    await pause(150);
  }
  res.end();
});

app.all('/events', async (req, res) => {
  await note(req, 'events');
  res.writeHead(200, { 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no' });
  while (!res.destroyed) {
    res.write(`data: ${await email(req)}\n\n`);
    await pause(200);
  }
});

app.all('/users', async (req, res) => {
  const { rowCount } = await req.db.query(
    "INSERT INTO users (id, email) VALUES (coalesce($1, nextval('users_id_seq')), $2) ON CONFLICT DO NOTHING", [req.customer, req.body.email]);
  res.send(rowCount > 0 ? 'created' : 'taken');
});

app.all('/login', async (req, res) => {
  res.send(await one(req.db, 'SELECT EXISTS (SELECT FROM users WHERE email = $1)', req.body.email) ? 'known' : 'unknown');
});

app.listen(process.env.PORT, '127.0.0.1');
