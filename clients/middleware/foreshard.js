// Foreshard's middleware for Express and node-postgres. docs/guides/existing-applications.md explains it and its options.
'use strict';

const { AsyncLocalStorage, AsyncResource } = require('node:async_hooks');
const { subscribe } = require('node:diagnostics_channel');
const querystring = require('node:querystring');
const { finished } = require('node:stream');
const { setImmediate: nextTurn, setTimeout: pause } = require('node:timers/promises');

const MAX_VALUE = 256;
const MAX_BODY_BYTES = 2 ** 32;
const HANG_UP_MILLIS = 10_000;
const HOME_CHECK_MILLIS = 1000;
const RETRY_MILLIS = [25, 50, 100, 200, 400, 800, 1600, 3200];
const ELSEWHERE = 'FS001';
const MOVING = ['FS002', '40001'];
const IMPOSSIBLE_CUSTOMER = '22P02';
const NOT_INSTALLED = ['3F000', '42883'];
const OPTIONS = ['pool', 'group', 'sequence', 'sessionKey', 'customer', 'signUp', 'lookUps', 'holdSeconds'];
const CATALOG_MILLIS = 60_000;
const NAME = /(?:"[^"]*"|[\p{L}\w.])+/u;
const LITERAL_OR_COMMENT = /'[^']*'|--.*|\/\*[^]*?\*\//g;
const BEFORE_FROM = /^[^]*?(?=\b(?:from|using)\b|$)/;
const TABLE = new RegExp(String.raw`(?:\b(?:from|join|update|into|using)\s|(?:^|[(;])\s*(?:table|copy)\s|,)[\s(]*(?:only\s+)?(?=(${NAME.source}))`, 'gu');
// It consumes every name, since a search that began inside quotes would take quadratic time.
const CALL = new RegExp(String.raw`(${NAME.source})(\s*\()?`, 'gu');
// A test database from a dump of the schema has the fence too, but its table of groups is empty.
const HAS_GROUP = `SELECT pg_relation_size(to_regclass('foreshard_tables.table_group')) > 0 AS has_group,
    to_regproc('foreshard_tables.guarded_names') IS NOT NULL AS is_current`;

const watchedLayers = new WeakSet();
const guardedDrivers = new WeakSet();
const borrowedInScope = new WeakSet();
const latestChecks = new WeakMap();
const catalogs = new Map();
const requestScopes = new WeakMap();
// A scope lets a request or a job use the group's tables while isOpen. With watch(promise), it keeps its customer until the promise has settled.
const scopes = new AsyncLocalStorage();

// The handlers before the middleware belong to the request too.
subscribe('http.server.request.start', ({ response }) => {
  const scope = { isOpen: true };
  scopes.enterWith(scope);
  response.on('close', () => setImmediate(() => { scope.isOpen = false; }));
});

// The customer is in another partition or is moving, so this database may lack its rows.
class CustomerAway extends Error {
  name = 'CustomerAway';

  constructor({ group, customer }, reason, cause) {
    const home = (cause?.code === ELSEWHERE && cause.detail) || null;
    super(`customer ${customer} of ${group} ${reason}${home ? `; try the partition ${home}` : ''}`, { cause });
    Object.assign(this, { home, code: cause?.code });
  }
}

// A statement would miss the rows of customers in other partitions, and succeed.
class NoCustomer extends Error {
  name = 'NoCustomer';

  constructor(name) {
    super(`this code works for no customer, so its statement on ${name.replace(/\($/, '')} would miss the rows of customers in other partitions. `
      + "Use req.db in another library's callback and for work that outlasts its request, and the middleware's hold(customer, work) for a job. "
      + 'Use its localCustomers(work) if the work is meant for whichever customers are in this database');
  }
}

// Names the customer to the proxy in a request's first pass, and holds the customer during the second.
module.exports = function foreshard(options) {
  checkOptions(options);
  const { pool, sequence, sessionKey = 'userId', lookUps = [], signUp = /(?!)/ } = options;
  guardDriver(pool);

  async function route(req, res, next) {
    req.db = pool;
    if (req.get('Foreshard-Found')) return serve(req, res, next, decodeURIComponent(req.get('Foreshard-Customer') ?? ''));

    const signsUp = req.method === 'POST' && signUp.test(req.path);
    const customer = signsUp ? (await pool.query('SELECT nextval($1)', [sequence])).rows[0].nextval : await customerOf(req);
    const question = lookUp(req, lookUps, signsUp);
    const named = req.get('Foreshard-Named');
    if (named === 'false' && (customer || question)) return answer(req, res, 421, { ...question, Customer: customer, 'Sign-Up': signsUp });
    // The sidecar has not answered, and an unknown home is no unknown value.
    if (named === 'true' && (signsUp || question)) return answer(req, res, 503);
    return serve(req, res, next, String(customer));
  }

  async function customerOf(req) {
    return String((await options.customer?.(req)) ?? '') || String(req.session?.[sessionKey] ?? '');
  }

  async function serve(req, res, next, customer) {
    const proceed = (scope = requestScope(req, res)) => scopes.run(scope, next);
    if (!customer || customer.includes('\0')) return proceed();
    const hold = new Hold(options, customer);
    let scope;
    try {
      scope = holdDuringRequest(req, res, hold, await hold.share());
    } catch (error) {
      if (error instanceof CustomerAway) return answer(req, res, 421);
      if (error.code === IMPOSSIBLE_CUSTOMER) return proceed();
      throw error;
    }
    req.customer = customer;
    req.db = heldPool(pool, hold);
    // The client has hung up meanwhile. A handler would wait for ever for the event that says so.
    return req.socket.destroyed ? res.end() : proceed(scope);
  }

  const middleware = (req, res, next) => { inScope(() => route(req, res, next)).catch(next); };
  middleware.hold = (customer, work) => holdDuringWork(options, customer, work);
  middleware.localCustomers = (work) => inScope(() => work(pool));
  return middleware;
};
Object.assign(module.exports, { CustomerAway, NoCustomer });

// Runs the work in a scope that ends when its promise has settled.
async function inScope(work, watch) {
  const scope = { isOpen: true, watch };
  try {
    return await scopes.run(scope, work);
  } finally {
    scope.isOpen = false;
  }
}

// Refuses a statement on the group's tables outside a scope, in every pool and client of the driver.
function guardDriver({ constructor: Pool, Client }) {
  if (guardedDrivers.has(Client)) return;
  guardedDrivers.add(Client);
  const { connect } = Pool.prototype;
  const { query } = Client.prototype;
  Pool.prototype.connect = function guardedConnect(...values) {
    return withCallback(() => lend(() => connect.call(this)))(...values);
  };
  // The driver would run a callback in the scope of whichever request has opened the connection.
  Client.prototype.query = function guardedQuery(statement, ...rest) {
    const values = rest.map((value) => (typeof value === 'function' ? AsyncResource.bind(value) : value));
    const isAllowed = scopes.getStore()?.isOpen || borrowedInScope.has(this);
    const names = isAllowed ? [] : namesIn(String(statement?.text ?? statement?.cursor?.text ?? statement));
    const known = namesOfDatabase(this);
    if (!latestChecks.has(this) && names.every((name) => known && !known.has(name))) return query.call(this, statement, ...values);
    const copies = values.map((value) => (Array.isArray(value) ? [...value] : value));
    const checked = checkInTurn(this, () => requireUnguarded(this, query.bind(this), names)).then(() => query.call(this, statement, ...copies));
    const callback = values.findLast((value) => typeof value === 'function');
    if (statement.submit) {
      checked.catch((error) => Object.assign(statement, { callback: statement.callback ?? callback }).handleError(error, this.connection));
      closeOnlyAfter(checked, statement.cursor ?? statement);
      return statement;
    }
    if (!callback && !statement.callback) return checked;
    checked.catch(callback ?? statement.callback);
    return undefined;
  };
}

// A cursor that is closed before it is sent would block its connection.
function closeOnlyAfter(sent, cursor) {
  const close = cursor.close?.bind(cursor);
  if (close) cursor.close = (...values) => sent.catch(() => {}).then(() => close(...values));
}

// A connection that is borrowed inside a scope prolongs it, so no transaction is cut in half.
async function lend(connect) {
  const scope = scopes.getStore();
  if (!scope?.isOpen) return connect();
  const returned = Promise.withResolvers();
  scope.watch?.(returned.promise);
  const client = await connect().catch((error) => { returned.resolve(); throw error; });
  const { release } = client;
  borrowedInScope.add(client);
  client.release = (...values) => { borrowedInScope.delete(client); returned.resolve(); return release(...values); };
  return client;
}

// A check may have to read the catalog, and the client's later statements must not overtake it.
function checkInTurn(client, check) {
  const checked = (latestChecks.get(client) ?? Promise.resolve()).then(check);
  const ended = checked.catch(() => {}).then(() => { if (latestChecks.get(client) === ended) latestChecks.delete(client); });
  latestChecks.set(client, ended);
  return checked;
}

const databaseOf = ({ host, port, database }) => JSON.stringify([host, port, database]);

function namesOfDatabase(client) {
  const catalog = catalogs.get(databaseOf(client));
  return performance.now() < catalog?.expires ? catalog.names : null;
}

async function requireUnguarded(client, query, names) {
  if (names.length === 0) return;
  const known = namesOfDatabase(client) ?? await readNames(client, query);
  const guarded = names.find((name) => known.has(name));
  if (guarded) throw survivable(new NoCustomer(guarded));
}

async function readNames(client, query) {
  const [fence] = (await query(HAS_GROUP)).rows;
  if (fence.has_group && !fence.is_current) throw new Error('The fence is older than this middleware: run foreshard tables install');
  const rows = fence.has_group ? (await query('SELECT foreshard_tables.guarded_names() AS name')).rows : [];
  const names = new Set(rows.map((row) => row.name));
  catalogs.set(databaseOf(client), { names, expires: performance.now() + CATALOG_MILLIS });
  return names;
}

// Any name after a comma counts from the first FROM on, so a column can be taken for a table.
function namesIn(sql) {
  const text = sql.toLowerCase().replace(LITERAL_OR_COMMENT, ' ').replace(BEFORE_FROM, (head) => head.replaceAll(',', ' '));
  const names = [...text.matchAll(TABLE).map((found) => found[1]), ...text.matchAll(CALL).filter((found) => found[2]).map((found) => `${found[1]}(`)];
  return names.map((name) => name.replaceAll('"', ''));
}

// Keeps the customer of a job or a timer from moving until the work's promise has settled, or rejects with CustomerAway.
async function holdDuringWork(options, customer, work) {
  if (!['string', 'number', 'bigint'].includes(typeof customer) || customer === '') {
    throw new TypeError(`Foreshard needs the id of a customer, not ${JSON.stringify(customer)}`);
  }
  const hold = new Hold(options, String(customer));
  const release = await hold.sharePatiently();
  try {
    return await inScope(() => work(heldPool(options.pool, hold)), (promise) => hold.share().then((done) => promise.then(done)));
  } finally {
    await release();
    await hold.confirm();
  }
}

// A misspelled option would let requests run without their customer.
function checkOptions(options) {
  if (options.atomic) throw new Error('Foreshard has no option "atomic". For a transaction, send BEGIN and COMMIT to a client of req.db.connect().');
  const unknown = Object.keys(options).find((name) => options[name] && !OPTIONS.includes(name));
  if (unknown) throw new Error(`Foreshard has no option "${unknown}". Its options are ${OPTIONS.join(', ')}.`);
}

// Keeps a customer from moving while any work of a request or a job has a share in it. It needs no transaction and no connection meanwhile.
class Hold {
  constructor({ pool, group, holdSeconds = 300 }, customer) {
    Object.assign(this, { pool, group, holdSeconds, customer, shares: 0, taken: null, expires: Infinity });
  }

  // Resolves to the function that returns the share. That takes effect a turn later, so the work's next step can take its own share first.
  async share() {
    this.taken ??= this.take();
    const id = await this.counted(this.taken);
    let returned;
    return () => (returned ??= nextTurn().then(() => this.returnShare(id)));
  }

  async take() {
    this.expires = performance.now() + this.holdSeconds * 1000;
    try {
      return await this.select('hold($1, $2, $3)', this.group, this.customer, this.holdSeconds);
    } catch (error) {
      if (error.code === ELSEWHERE) throw new CustomerAway(this, 'is not at home here', error);
      if (MOVING.includes(error.code)) throw new CustomerAway(this, 'is moving', error);
      if (!NOT_INSTALLED.includes(error.code)) throw error;
      throw new Error(`The fence is missing or older than this middleware: run foreshard tables install ${this.group}`, { cause: error });
    }
  }

  counted(taken) {
    this.shares += 1;
    return taken.catch((error) => {
      this.shares -= 1;
      this.taken = null;
      throw error;
    });
  }

  async returnShare(id) {
    this.shares -= 1;
    if (this.shares > 0) return;
    this.taken = null;
    await this.select('release_hold($1)', id).catch((error) => warn('could not release a hold', error));
  }

  // No proxy repeats a job or work that begins after the answer, so it waits here to see whether the move happens.
  async sharePatiently(pauses = RETRY_MILLIS) {
    try {
      return await this.share();
    } catch (error) {
      if (!(error instanceof CustomerAway)) throw error;
      if (!MOVING.includes(error.code) || pauses.length === 0) throw survivable(error);
      await pause(pauses[0]);
      return this.sharePatiently(pauses.slice(1));
    }
  }

  // A move can overtake work that outlasts its hold, and that work then finds no rows.
  async confirm() {
    if (performance.now() < this.expires || await this.isAtHome()) return;
    throw survivable(new CustomerAway(this, `has begun to move during work that took longer than holdSeconds (${this.holdSeconds})`));
  }

  isAtHome() {
    return this.select('is_home($1, $2::text)', this.group, this.customer);
  }

  async select(call, ...values) {
    return (await inScope(() => this.pool.query(`SELECT foreshard_tables.${call} AS result`, values))).rows[0].result;
  }
}

// A request lasts until it has answered and its handlers have returned.
function requestScope(req, res, release = () => {}) {
  let running = 0;
  let isAnswered = false;
  const scope = { isOpen: true, watch };
  // The work's next step can borrow a connection in the same turn.
  function watch(promise) {
    running += 1;
    return promise.finally(() => { setImmediate(() => { running -= 1; check(); }); });
  }
  function check() {
    if (!isAnswered || running > 0) return;
    scope.isOpen = false;
    release();
  }
  // A handler can answer before it has returned its promise.
  const answered = () => setImmediate(() => { isAnswered = true; check(); });
  watchHandlers(req, scope);
  for (const emitter of [req, res]) emitter.emit = scopes.run(scope, AsyncResource.bind, emitter.emit);
  after(res, 'end', answered);
  // After a hang-up, a handler with callbacks may still be at work, or may never answer.
  res.on('close', () => (res.writableEnded || res.headersSent ? answered() : setTimeout(answered, HANG_UP_MILLIS).unref()));
  return scope;
}

// An event stream has no end to wait for.
function holdDuringRequest(req, res, hold, release) {
  after(res, 'writeHead', (...head) => {
    if (!/text\/event-stream/i.test(JSON.stringify([res.getHeader('Content-Type'), head]))) return;
    release();
    closeAfterAMove(res, hold);
  });
  return requestScope(req, res, release);
}

function after(object, method, listener) {
  const original = object[method];
  object[method] = function observed(...values) {
    const result = original.apply(this, values);
    listener(...values);
    return result;
  };
}

// Express has no event for the end of a handler. But an async one returns a promise, and the router and req.route lead to the handlers.
function watchHandlers(req, scope) {
  let current;
  const set = (route) => { current = route; route?.stack?.forEach(watchLayer); };
  requestScopes.set(req, scope);
  (req.app._router ?? req.app.router).stack.forEach(watchLayer);
  set(req.route);
  Object.defineProperty(req, 'route', { configurable: true, enumerable: true, get: () => current, set });
}

function watchLayer(layer) {
  if (watchedLayers.has(layer)) return;
  watchedLayers.add(layer);
  layer.handle.stack?.forEach?.(watchLayer);
  layer.handle = new Proxy(layer.handle, {
    apply(handler, self, values) {
      const scope = requestScopes.get(values[0]) ?? requestScopes.get(values[1]); // A handler of errors gets the error first.
      if (!scope) return Reflect.apply(handler, self, values);
      const result = scopes.run(scope, Reflect.apply, handler, self, values);
      return result instanceof Promise ? scope.watch(result) : result;
    },
  });
}

// The client then connects again and reaches the new home. To the handler, it looks as if the client had hung up.
async function closeAfterAMove(res, hold) {
  await pause(HOME_CHECK_MILLIS, null, { ref: false });
  while (!res.destroyed && !res.writableEnded) {
    const isAtHome = await hold.isAtHome().catch((error) => warn('could not check the home of an event stream', error));
    if (isAtHome === false) res.destroy();
    await pause(HOME_CHECK_MILLIS, null, { ref: false });
  }
}

// Returns the pool, except that each query and each borrowed connection has a share in the hold.
function heldPool(pool, hold) {
  async function withShare(work) {
    const release = await hold.sharePatiently();
    return inScope(() => work(release)).catch((error) => { release(); throw error; });
  }
  const query = (...values) => withShare(async (release) => pool.query(...values).finally(() => { release(); }));
  const connect = () => withShare(async (release) => {
    const client = await pool.connect();
    after(client, 'release', release);
    return client;
  });
  const own = new Map([['query', withCallback(query)], ['connect', withCallback(connect)]]);
  return new Proxy(pool, { get: (_, name) => own.get(name) ?? pool[name] });
}

// The functions of node-postgres also take a callback, and that of connect() gets the client's release as well.
function withCallback(promising) {
  return (...values) => {
    if (typeof values.at(-1) !== 'function') return promising(...values);
    const callback = values.pop();
    promising(...values).then((result) => callback(undefined, result, result.release), (error) => callback(error, undefined, () => {}));
    return undefined;
  };
}

// Node ends a process at a rejection that nobody handles. A move or a hang-up must not cause that, so these alone become warnings.
function survivable(error) {
  if (!process.listeners('unhandledRejection').includes(onUnhandledRejection)) process.on('unhandledRejection', onUnhandledRejection);
  return error;
}

function onUnhandledRejection(reason) {
  if (reason instanceof CustomerAway || reason instanceof NoCustomer) warn('refused work outside a request', reason);
  else if (process.listenerCount('unhandledRejection') === 1) throw reason;
}

function warn(what, error) {
  process.emitWarning(`Foreshard ${what}: ${error.message}`);
}

// A registration asks for all its values, since any of them may be taken.
function lookUp(req, rules, signsUp) {
  const found = rules.flatMap((rule) => {
    const path = (rule.path ?? /^/).exec(req.path);
    const value = path && valueOf(req, rule, path);
    return typeof value === 'string' && value.trim() && value.length <= MAX_VALUE ? [{ column: rule.column, value: value.trim() }] : [];
  }).slice(0, signsUp ? undefined : 1);
  return found.length > 0 ? { 'Look-Up': found.map((one) => one.column), Value: found.map((one) => one.value) } : null;
}

// What a malformed path means is for the application to decide, so the decoding must not throw.
function valueOf(req, rule, path) {
  if (rule.header) return req.get(rule.header)?.split(' ').pop();
  return rule.field ? req.body?.[rule.field] ?? req.query[rule.field] : querystring.unescape(path[1] ?? '');
}

async function answer(req, res, status, question = {}) {
  await discardBody(req);
  for (const [name, value] of Object.entries(question)) {
    // The buffer replaces half a surrogate pair, which JSON can carry and a URI cannot.
    if (value) res.set(`Foreshard-${name}`, [value].flat().map((one) => encodeURIComponent(Buffer.from(String(one)).toString())).join());
  }
  res.status(status).end();
}

// A server resets a connection with an unread body, and the proxy then loses the answer.
function discardBody(req) {
  return new Promise((resolve) => {
    let size = 0;
    finished(req, resolve);
    req.on('data', (block) => {
      size += block.length;
      if (size > MAX_BODY_BYTES) resolve();
    }).resume();
  });
}
