// Calls the HTTP API. The token is kept for this tab only, and is sent in a header, so that no other page can use it.

const TIMEOUT_MILLIS = 60_000;

/** The status is 0 if the server has not answered. */
export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

export const token = {
  get: () => sessionStorage.getItem('token'),
  set: value => sessionStorage.setItem('token', value),
  clear: () => sessionStorage.removeItem('token'),
};

/** Parameters that are null or undefined are left out. */
export function query(parameters) {
  const text = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== null && value !== undefined)).toString();
  return text && `?${text}`;
}

export function get(route, parameters = {}, timeoutMillis = TIMEOUT_MILLIS) {
  return call(route + query(parameters), {}, timeoutMillis);
}

export function post(route, body) {
  return call(route, {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)}, TIMEOUT_MILLIS);
}

async function call(path, request, timeoutMillis) {
  const headers = {...request.headers, ...(token.get() && {Authorization: `Bearer ${token.get()}`})};
  let response, body;
  try {
    response = await fetch(`api/v1/${path}`, {...request, headers, signal: AbortSignal.timeout(timeoutMillis)});
    body = await response.json();
  } catch {
    throw new ApiError(0, 'the executor that serves this page has not answered');
  }
  if (!response.ok) {
    throw new ApiError(response.status, body.error);
  }
  return body;
}

/** Returns a function that loads the latest moves. After its first call it only asks for what is new, which keeps the executor's work small. */
export function followHistory(since, limit) {
  const OVERLAP_MILLIS = 15_000; // executors report a move a moment after it has happened
  let latest = null;
  return async () => {
    const from = latest ? new Date(Date.parse(latest.until) - OVERLAP_MILLIS).toISOString() : since;
    const next = await get('history', {since: from, limit});
    const byId = new Map([...(latest?.moves ?? []), ...next.moves].map(move => [move.id + move.outcome, move]));
    const moves = [...byId.values()].sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
    latest = {...next, moves: moves.slice(-limit), truncated: next.truncated || latest?.truncated || moves.length > limit};
    return latest;
  };
}
