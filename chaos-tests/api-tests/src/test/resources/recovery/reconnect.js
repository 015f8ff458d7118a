// Connects many TLS clients at once. Each repeats its request until it succeeds, and then keeps
// its connection open. Prints the progress every second, and exits when its input ends.
//
// Usage: node reconnect.js CA_FILE CLIENTS PORT=BASE64_REQUEST...
const fs = require('node:fs');
const { clearTimeout, setInterval, setTimeout } = require('node:timers');
const tls = require('node:tls');

const TIMEOUT_MILLIS = 5000;
const BACKOFF_MILLIS = 50;
const BACKOFF_MILLIS_MAX = 20000;

const [caFile, clients, ...targets] = process.argv.slice(2);
const secureContext = tls.createSecureContext({ ca: fs.readFileSync(caFile) });
const routers = targets.map((target) => {
  const [port, request] = target.split('=');
  return { port: Number(port), request: Buffer.from(request, 'base64') };
});
let served = 0;
let attempts = 0;

function connect(router, retries) {
  attempts++;
  let succeeded = false;
  const socket = tls.connect({ host: '127.0.0.1', port: router.port, secureContext });
  const timeout = setTimeout(() => socket.destroy(), TIMEOUT_MILLIS);
  socket.once('secureConnect', () => socket.write(router.request));
  socket.once('data', (response) => {
    succeeded = response.toString('latin1').startsWith('HTTP/1.1 200');
    if (succeeded) {
      served++;
      clearTimeout(timeout);
    } else {
      socket.destroy();
    }
  });
  socket.on('error', () => {}); // 'close' follows
  socket.once('close', () => {
    clearTimeout(timeout);
    if (!succeeded) {
      const delayMax = Math.min(BACKOFF_MILLIS_MAX, BACKOFF_MILLIS * 2 ** retries);
      setTimeout(connect, Math.random() * delayMax, router, retries + 1);
    }
  });
}

for (let i = 0; i < Number(clients); i++) {
  connect(routers[i % routers.length], 0);
}
setInterval(() => console.log(`${served} clients served in ${attempts} attempts`), 1000);
process.stdin.on('end', () => process.exit()).resume();
