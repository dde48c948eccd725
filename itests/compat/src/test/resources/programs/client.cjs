// Sends the requests of the arguments METHOD URL BODY..., and prints each status and answer. Every name leads to loopback.
const dns = require("node:dns");

const lookup = dns.lookup;
dns.lookup = (_name, ...rest) => lookup("127.0.0.1", ...rest);

async function request(method, url, body) {
  // A page can make exactly the GET that Node's fetch makes. So for keys, the manual asks for this header.
  const headers = method === "GET" && url.includes("/v2/keys/") ? { "Sec-Fetch-Mode": "cors" } : {};
  const answer = await fetch(url, { method, headers, body: body || undefined });
  return `${answer.status} ${(await answer.text()).trim()}`;
}

function message(url, body) {
  const socket = new WebSocket(url);
  socket.onopen = () => socket.send(body);
  return new Promise((resolve, reject) => {
    socket.onmessage = (event) => resolve(`101 ${event.data}`);
    socket.onerror = reject;
  }).finally(() => socket.close());
}

async function send([method, url, body, ...rest]) {
  console.log(await (url.startsWith("ws:") ? message(url, body) : request(method, url, body)));
  if (rest.length) await send(rest);
}

send(process.argv.slice(2));
