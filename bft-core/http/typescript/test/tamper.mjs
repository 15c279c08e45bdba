// node test/tamper.mjs TRUST_FILE GATEWAY [CHROMIUM]
// Puts a dishonest gateway before the real one, and runs the scenario here or in the browser.
// It prints each report, and goes on after a line of input.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createInterface } from "node:readline";
import { buffer, text } from "node:stream/consumers";
import { run } from "./scenario.mjs";

const [trustFile, honest, chromium] = process.argv.slice(2);
const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function report(line) {
  console.log(line);
  await input.next();
}

async function pass(body) {
  const response = await fetch(`${honest}/relay`, { method: body ? "POST" : "GET", body });
  return { status: response.status, body: Buffer.from(await response.arrayBuffer()) };
}

/** The last occurrence in a receipt lies in its answer. */
function changed(bytes) {
  bytes.write("altered", bytes.lastIndexOf("genuine"));
  return bytes;
}

const ifDone = (answer, change) => (answer.status === 200 ? change(answer) : answer);
let earlier;
let cached;
let lost = 0;
let falseNumbers = 0;
const attacks = {
  pass: async body => (earlier = await pass(body)),
  "change-request": body => pass(changed(body)),
  "change-answer": async body => ifDone(await pass(body), answer => ({ status: 200, body: changed(answer.body) })),
  // With its own status, the client would only try again.
  "replay-request": async body => ifDone(await pass(body), async () => ({ ...(await pass(body)), status: 400 })),
  "replay-answer": () => earlier,
  "invent-refusal": async body => ifDone(await pass(body), () => ({ status: 403, body: '{"reason":"NOT_YOURS"}' })),
  cache: async body => cached ?? ifDone(await pass(body), answer => (cached = answer)),
  "lose-answer": async body => ifDone(await pass(body), answer => (lost++ < 2 ? { status: 504, body: "{}" } : answer)),
  "false-number": pass,
  "withhold-replacement": body =>
    body.includes("ReplaceKey") ? { status: 403, body: '{"reason":"CLIENT_NOT_PERMITTED"}' } : pass(body),
  "lose-replacement": async body =>
    ifDone(await pass(body), answer => (body.includes("ReplaceKey") ? { status: 504, body: "{}" } : answer)),
  redirect: () => ({ status: 307, type: "text/plain" }),
};

const page = () => `<!doctype html>
<script type="importmap">{ "imports": {
  "cborg": "/node_modules/cborg/cborg.js",
  "@noble/hashes/": "/node_modules/@noble/hashes/",
  "@bufbuild/protobuf/wire": "/node_modules/@bufbuild/protobuf/dist/esm/wire/index.js" } }</script>
<script type="module">
  const report = body => fetch("/report", { method: "POST", body });
  await import("/test/scenario.mjs").then(({ run }) => run(${JSON.stringify(setup)}, report)).catch(report);
  fetch("/end");
</script>`;

async function serve(request) {
  const path = new URL(request.url, setup.dishonest).pathname;
  const attack = /^\/([a-z-]+)\/relay$/.exec(path)?.[1];
  if (attack && request.method === "POST") {
    return attacks[attack](await buffer(request));
  } else if (attack) {
    return attack === "false-number" && falseNumbers++ === 0 ? { body: `{"operation":"${2n ** 60n}"}` } : pass();
  } else if (path === "/report") {
    await report(await text(request));
  } else if (path === "/end") {
    server.emit("ended");
  } else if (/\.m?js$/.test(path)) {
    return { type: "text/javascript", body: await readFile(new URL(`..${path}`, import.meta.url)) };
  }
  return { type: "text/html", body: path === "/" ? page() : "" };
}

const server = createServer(async (request, response) => {
  const { status = 200, type = "application/problem+json", body } = await serve(request);
  response.writeHead(status, { "Content-Type": type, Location: "/pass/relay" }).end(body);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const setup = {
  trust: JSON.parse(await readFile(trustFile)),
  honest,
  dishonest: `http://127.0.0.1:${server.address().port}`,
  box: chromium ? "browser" : "node",
};

if (chromium) {
  // An unpacked Chromium has no sandbox, and this one loads only the page above. The pipe keeps it running.
  const flags = `--headless --no-sandbox --disable-gpu --disable-dev-shm-usage --no-first-run --no-proxy-server
    --disable-background-networking --disable-component-update --user-data-dir=profile --remote-debugging-pipe`;
  const stdio = ["ignore", "ignore", "inherit", "pipe", "pipe"];
  const browser = spawn(chromium, [...flags.split(/\s+/), setup.dishonest], { stdio, detached: true });
  server.once("ended", () => process.kill(-browser.pid, "SIGKILL"));
  await once(browser, "exit");
} else {
  await run(setup, report);
}
process.exit();
