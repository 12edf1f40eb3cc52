// The Node clients of proxies.sh. Usage: node node_clients.js CLIENT URL
'use strict';
const { setTimeout: sleep } = require('node:timers/promises');

// Repeats a request after a temporary error.
async function send(method, url) {
  for (;; await sleep(10)) {
    const response = await fetch(url, { method });
    const body = await response.text();
    if (response.ok) return JSON.parse(body);
    if (response.status === 404 && method === 'DELETE') return {};
    if (response.status < 502) throw new Error(body);
  }
}

const clients = {
  async undici(url, headers) {
    const { statusCode, body } = await require('undici').request(url, { method: 'POST', headersTimeout: 0, headers });
    console.log(statusCode, await body.text());
  },
  direct: (url) => clients.undici(url, { Prefer: 'wait=7200' }),
  async fetch(url) {
    const response = await fetch(url, { method: 'POST' });
    console.log(response.status, await response.text());
  },
  events(url) {
    const source = new EventSource(url);
    // The timer of a reconnect does not keep Node running.
    setInterval(() => {}, 60_000);
    for (const type of ['open', 'reset', 'message', 'end']) {
      source.addEventListener(type, (event) => console.log(type, event.data ?? ''));
    }
    source.onerror = () => console.log(source.readyState === EventSource.CLOSED ? 'closed' : 'reconnecting');
  },
  // Six clients take turns. Each grant prints the milliseconds since the previous one.
  contend(url) {
    let previous = performance.now();
    Array.from({ length: 6 }, async () => {
      for (;;) {
        const { token } = await send('POST', `${url}?wait=5m`);
        console.log(Math.round(performance.now() - previous));
        previous = performance.now();
        await sleep(20);
        await send('DELETE', `${url}?token=${token}`);
      }
    });
  },
};
clients[process.argv[2]](process.argv[3]);
