// The user's login. Its token lasts as long as the browser's tab, and the password is not kept here.

const timeoutMs = 40_000;

// Pages of several nodes may share an origin behind a proxy.
const storageKey = `akkakv session ${location.pathname}`;

let current = JSON.parse(sessionStorage.getItem(storageKey));

/** Raises `change` at a login and at its end, with the reason for an end that the user did not ask for. */
export const sessionEvents = new EventTarget();

export const currentUser = () => current?.user ?? null;

function change(session, reason) {
  current = session;
  sessionStorage.setItem(storageKey, JSON.stringify(session));
  sessionEvents.dispatchEvent(new CustomEvent('change', { detail: reason }));
}

/** Requests one of the data routes. A refusal is thrown as an Error with its HTTP `status`. */
export async function post(route, body, signal) {
  const session = current;
  const response = await fetch(`data/${route}`, {
    method: 'POST',
    body,
    keepalive: !body,
    headers: session ? { Authorization: `Bearer ${session.token}` } : {},
    signal: AbortSignal.any([AbortSignal.timeout(timeoutMs), signal].filter(Boolean)),
  }).catch(error => {
    throw signal?.aborted ? error : new Error(`This node does not answer.${route.startsWith('exchange') ? ' The command may have run.' : ''}`);
  });
  if (response.ok) return response;
  const reason = (await response.text()).trim();
  if (response.status === 401 && session && session === current) change(null, reason);
  throw Object.assign(new Error(reason), { status: response.status });
}

export async function logIn(user, password) {
  const response = await post('login', `${user}\n${password}`);
  change({ user, token: (await response.text()).trim() });
}

export function logOut() {
  // If the node cannot be told, it ends the session when it is idle.
  post('logout').catch(() => {});
  change(null);
}
