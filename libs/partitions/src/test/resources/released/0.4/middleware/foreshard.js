// Foreshard's middleware for Express and node-postgres. docs/guides/existing-applications.md explains it and its options.
'use strict';

const MAX_VALUE = 256;
const REFUSALS = ['FS001', 'FS002', '40001'];

module.exports = function foreshard({ pool, group, sequence, sessionKey = 'userId', lookUps = [], signUp = /(?!)/ }) {
  async function route(req, res, next) {
    if (req.get('Foreshard-Found')) return serve(req, res, next, decodeURIComponent(req.get('Foreshard-Customer') ?? ''));

    const signsUp = req.method === 'POST' && signUp.test(req.path);
    const customer = signsUp ? (await pool.query('SELECT nextval($1)', [sequence])).rows[0].nextval : req.session?.[sessionKey];
    const question = lookUp(req);
    const named = req.get('Foreshard-Named');
    if (named === 'false' && (customer || question)) return answer(res, 421, { ...question, Customer: customer, 'Sign-Up': signsUp });
    // The sidecar has not answered, and an unknown home is no unknown value.
    if (named === 'true' && (signsUp || question)) return answer(res, 503);
    return serve(req, res, next, customer);
  }

  function lookUp(req) {
    for (const rule of lookUps) {
      const path = (rule.path ?? /^/).exec(req.path);
      const value = path && valueOf(req, rule, path);
      if (typeof value === 'string' && value.trim() && value.length <= MAX_VALUE) return { 'Look-Up': rule.column, Value: value.trim() };
    }
    return null;
  }

  // Runs the request in one transaction on req.db, during which the customer cannot move.
  async function serve(req, res, next, customer) {
    req.db = pool;
    if (!customer) return next();
    const db = await pool.connect();
    const finish = finisher(db);
    try {
      await db.query('BEGIN');
      await db.query('SELECT foreshard_tables.enter($1, $2)', [group, String(customer)]);
    } catch (error) {
      await finish('ROLLBACK');
      if (REFUSALS.includes(error.code)) return answer(res, 421);
      throw error;
    }
    if (req.socket.destroyed) return finish('ROLLBACK');
    req.customer = String(customer);
    // A handler that outlives its request must not reach the connection, which serves another request by then.
    req.db = { query: (...query) => (finish.isCalled ? Promise.reject(new Error('the request has ended')) : db.query(...query)) };
    commitBeforeTheEnd(res, finish);
    return next();
  }

  return (req, res, next) => route(req, res, next).catch(next);
};

function valueOf(req, rule, path) {
  if (rule.header) return req.get(rule.header)?.split(' ').pop();
  return rule.field ? req.body?.[rule.field] ?? req.query[rule.field] : decodeURIComponent(path[1]);
}

// Returns a function that ends the transaction once, and says whether it has ended as asked. After a swallowed error, a COMMIT rolls back.
function finisher(db) {
  const ignore = () => {}; // The next query reports a lost connection.
  db.on('error', ignore);
  return async function finish(command) {
    if (finish.isCalled) return false;
    finish.isCalled = true;
    const result = await db.query(command).catch(() => null);
    db.off('error', ignore);
    db.release(!result);
    return result?.command === command;
  };
}

function commitBeforeTheEnd(res, finish) {
  const end = res.end.bind(res);
  res.on('close', () => finish('ROLLBACK'));
  res.end = (...last) => {
    res.end = () => res;
    finish(res.statusCode >= 500 ? 'ROLLBACK' : 'COMMIT').then((isDone) => {
      if (isDone) return end(...last);
      if (res.headersSent) return res.destroy();
      res.getHeaderNames().forEach((name) => res.removeHeader(name));
      res.status(500);
      return end();
    });
    return res;
  };
}

function answer(res, status, question = {}) {
  for (const [name, value] of Object.entries(question)) {
    if (value) res.set(`Foreshard-${name}`, encodeURIComponent(value));
  }
  res.status(status).end();
}
