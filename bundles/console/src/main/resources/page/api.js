// Calls the HTTP API of the node that serves the page.

const SILENCE_MILLIS = 4000;

/** Sends a GET, or a POST if there is a body. On failure, throws the node's error message and the HTTP status. */
export async function call(path, body, signal) {
  const token = sessionStorage.getItem('token');
  const response = await fetch(`api/${path}`, {
    signal,
    method: body === undefined ? 'GET' : 'POST',
    headers: { 'Content-Type': 'application/json', ...(token && { Authorization: `Bearer ${token}` }) },
    body: JSON.stringify(body),
  }).catch(() => { throw new Error('The node that serves this page is not responding.'); });
  if (response.ok) return response;
  const { error } = await response.json().catch(() => ({ error: `The node responded with HTTP status ${response.status}.` }));
  throw Object.assign(new Error(error), { status: response.status });
}

export const ask = async (path, body, signal) => (await call(path, body, signal)).json();

export async function logIn(credentials) {
  sessionStorage.setItem('token', (await ask('login', credentials)).token);
}

/** Returns the current user, or null if a login is required. */
export async function whoAmI() {
  const token = sessionStorage.getItem('token');
  try {
    return await ask('user', undefined, AbortSignal.timeout(SILENCE_MILLIS));
  } catch (failure) {
    if (failure.status !== 401) throw failure;
    // A login link may have replaced the token meanwhile, as after a restart of the node.
    if (sessionStorage.getItem('token') === token) {
      if (!token) return null;
      sessionStorage.removeItem('token');
    }
    return whoAmI();
  }
}

/** Passes each view to receive() until the stream ends, is aborted, or times out, as when the node's host fails. */
export async function follow(controller, receive) {
  const watch = () => setTimeout(() => controller.abort(), SILENCE_MILLIS);
  let watchdog = watch();
  try {
    const reader = (await call('views', undefined, controller.signal)).body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      clearTimeout(watchdog);
      watchdog = watch();
      const lines = (rest + piece.value).split('\n');
      rest = lines.pop();
      lines.forEach(line => receive(JSON.parse(line)));
    }
  } finally {
    clearTimeout(watchdog);
    controller.abort();
  }
}
