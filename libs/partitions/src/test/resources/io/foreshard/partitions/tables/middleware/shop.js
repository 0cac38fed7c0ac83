// The application of MiddlewareIT in Express. Its arguments are its own port, that of PostgreSQL, and the database.
const fs = require('node:fs');
const { setTimeout: pause } = require('node:timers/promises');
const express = require('express');
const { Client, Pool } = require('pg');
const Cursor = require('pg-cursor');
const foreshard = require('foreshard');

const database = { host: '127.0.0.1', port: process.argv[3], database: process.argv[4], user: 'app' };
const pool = new Pool({ ...database, max: 1 });
const lookUps = [
  { column: 'users.email', path: /^\/users$/, field: 'email' },
  { column: 'users.token', path: /^\/by\/(.+)/ },
  { column: 'users.token', header: 'Authorization' },
];
const middleware = foreshard({ pool, group: 'g', sequence: 'users_id_seq', signUp: /^\/users$/, lookUps, ...JSON.parse(process.env.OPTIONS ?? '{}') });
const queue = [];

async function visitBehindTheGate(db) {
  fs.writeFileSync('waiting', '');
  while (fs.existsSync('waiting')) await pause(10);
  await db.query('UPDATE users SET visits = visits + 1');
}

const count = (done) => pool.query('SELECT count(*) FROM users', (error, result) => done(Number(result?.rows[0].count)));

function report(name, job) {
  return job.then(() => console.log(`done: ${name}`), (error) => console.log(`${error.name === 'NoCustomer' ? 'refused' : error}: ${name}`));
}

// It is refused only if a second pool and a single client both are.
async function useOtherConnections() {
  const [second, single] = [new Pool(database), new Client(database)];
  await single.connect();
  const statement = 'SELECT count(*) FROM users';
  const calledBack = new Promise((resolve, reject) => { single.query(statement, (error) => (error ? reject(error) : resolve())); });
  // Like the stream of a COPY, it has a callback that tells nobody.
  const streamed = new Promise((resolve, reject) => { single.query({ text: 'COPY users FROM STDIN', submit: resolve, callback() {}, handleError: reject }); });
  const outcomes = await Promise.allSettled([calledBack, streamed, second.query(statement)]);
  await Promise.all([second.end(), single.end()]);
  if (outcomes.every((outcome) => outcome.reason?.name === 'NoCustomer')) throw outcomes[0].reason;
}

async function workWithoutACustomer(statements) {
  for (const statement of statements) await report(statement, pool.query(statement));
  const client = await pool.connect();
  await report('a job', client.query('SELECT count(*) FROM users').finally(() => client.release()));
  await report('another way in', useOtherConnections());
  await report('local customers', middleware.localCustomers(() => pool.query('SELECT count(*) FROM users')));
  await report('a migration', pool.query('ALTER TABLE users ALTER visits SET DEFAULT 0'));
}

// Each cursor begins an hour after the middleware has last read the catalog.
async function useLateCursors() {
  const client = await pool.connect();
  const anHourLater = (statement) => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 3_600_000;
    return client.query(new Cursor(statement));
  };
  await client.query('SELECT FROM pg_class');
  await middleware.localCustomers(() => client.query('CREATE VIEW late AS TABLE users'));
  await report('a new view', anHourLater('TABLE late').read(1));
  await anHourLater('TABLE pg_class').close();
  await report('after a cursor that was never read', client.query('SELECT 1'));
  client.release();
}

const app = express()
  // The driver calls back from a connection that is older than this request, which has not reached the middleware yet.
  .use('/threads', (req, res, next) => count(() => count((users) => { res.locals.users = users; next(); })))
  .use(express.urlencoded({ extended: false }))
  .use((req, res, next) => {
    req.session = { userId: req.get('Cookie')?.split('=')[1] };
    next();
  })
  .use(middleware)
  .post('/queue', (req, res) => {
    queue.push(req.customer);
    res.end();
  })
  .post('/work', (req, res, next) => middleware.hold(queue.at(-1), visitBehindTheGate).then(
    () => res.send('done'),
    (error) => (error instanceof foreshard.CustomerAway ? res.send(`away ${error.home ?? ''}`) : next(error)),
  ))
  .post('/threads', (req, res) => setTimeout(() => count((users) => res.send(String(res.locals.users + users)))))
  .post('/gated/thread', (req, res) => {
    res.end();
    visitBehindTheGate(pool);
  })
  .post('/gated/detached', (req, res) => {
    res.end();
    visitBehindTheGate(req.db);
  })
  .use('/gated/:moment', async (req, res) => {
    if (req.params.moment === 'afterwards') res.end();
    if (req.params.moment === 'stream') res.write('ok');
    await visitBehindTheGate(req.db);
    res.end();
  })
  .use(async (req, res) => {
    if (req.path === '/users') {
      await req.db.query('INSERT INTO users (id, email) VALUES ($1, $2)', [req.customer, req.body.email]);
      res.cookie('user', req.customer);
    } else if (req.path.startsWith('/visit')) {
      await req.db.query('UPDATE users SET visits = visits + 1 WHERE id = $1', [req.session.userId]);
    }
    res.sendStatus(req.path.endsWith('failed') ? 500 : 200);
  });

const { STATEMENTS, CURSORS } = process.env;
Promise.all([STATEMENTS && workWithoutACustomer(STATEMENTS.split('\n')), CURSORS && useLateCursors()])
  .then(() => app.listen(process.argv[2], '127.0.0.1'));
