// One caller's story, for Node.js and for a browser. TypeScriptClientIT compares the lines that it reports.
import { hex } from "../dist/bytes.js";
import { Client, signerOf } from "../dist/client.js";

/** The honest gateway has another origin than the page. Each path of the dishonest one is an attack. */
export async function run({ trust, honest, dishonest, box }, report) {
  const newKey = async () => signerOf(await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]));
  const signer = await newKey();
  const at = (gateway, key = signer) => new Client({ gateway, trust, signer: key, timeoutMillis: 120_000 });
  const failure = promise => promise.then(value => new Error(`no failure: ${value}`), error => error);
  const why = error => `${error.name}, ${error.reason ?? error.cause?.reason ?? (error.cause ?? error).message}`;
  const client = at(honest);
  const put = { box, text: "genuine" };
  const look = { party: "acme", box };
  const count = async () => (await client.call("Look", look)).count;

  await report(`without a permit: ${why(await failure(count()))}`);
  const registrar = at(honest, await newKey());
  const { key, consent } = await registrar.consent("acme", "NONE");
  await report(`registrar ${key}:${consent}`);
  await registrar.call("PermitClient", await client.consent("acme", "BY_PARTY"));
  const first = await at(`${dishonest}/pass`).answer("Put", put);
  await report(`own key: ${first.value.writer === signer.id}, party ${first.party}, count ${first.value.count}`);
  await report(`receipt ${hex(first.receipt)}`);

  for (const attack of ["change-request", "change-answer", "replay-request", "replay-answer", "invent-refusal"]) {
    const error = await failure(at(`${dishonest}/${attack}`).call("Put", put, await client.requestId()));
    const before = await count();
    await client.call("Put", put, error.requestId);
    await report(`${attack}: ${why(error)}; count ${before}, after a repeat ${await count()}`);
  }

  await report(`redirect: ${(await failure(at(`${dishonest}/redirect`).call("Look", look))).cause?.name}`);
  const stale = at(`${dishonest}/cache`);
  await stale.call("Look", look);
  await report(`stale query: ${why(await failure(stale.call("Look", look)))}`);
  for (const attack of ["lose-answer", "false-number"]) {
    await at(`${dishonest}/${attack}`).call("Put", put, await client.requestId());
    await report(`${attack}: count ${await count()}`);
  }
  await Promise.all(Array.from({ length: 20 }, () => client.call("Put", put)));
  await report(`20 at once: count ${await count()}`);

  const refusal = await failure(client.call("Put", { box, text: "" }));
  await report(`refusal: ${refusal.message}, final ${refusal.isFinal}`);
  await report(`used id: ${(await failure(client.call("Put", put, refusal.requestId))).message}`);
  await report(`id without a time: ${(await failure(client.call("Put", put, { id: "x", firstSentMicros: 0 }))).name}`);
  await report(`foreign query: ${why(await failure(client.call("Look", { party: "bank", box })))}`);
  await report(`foreign events: ${why(await failure(client.follow(["Note"], { subject: "bank" }).next()))}`);

  const own = [];
  for await (const event of client.follow(["Note"], { subject: "acme" })) {
    if (event.value.writer === signer.id && own.push(event) === 28) {
      break;
    }
  }
  const resumed = client.follow(["Note"], { subject: "acme", after: own[26].position, pollMillis: 50 });
  const [last, next] = [await resumed.next(), resumed.next()];
  const lastId = await client.requestId();
  await client.call("Put", put, lastId);
  const inOrder = own.every((event, index) => event.value.count === `${index + 1}`);
  await report(`events: in order ${inOrder}, resumed with ${last.value.value.count} ${(await next).value.value.count}`);

  const state = async caller => {
    const note = await caller.call("Put", put);
    return `same id ${(await caller.id()) === signer.id && note.writer === signer.id}, count ${note.count}`;
  };
  const [second, third] = [await newKey(), await newKey()];
  await report(`key of another client: ${why(await failure(registrar.replaceKey(signer)))}`);
  await report(`replacement withheld: ${why(await failure(at(`${dishonest}/withhold-replacement`).replaceKey(second)))}`);
  const renewed = await client.replaceKey(second);
  await report(`replaced: ${await state(renewed)}, earlier request id ${(await renewed.call("Put", put, lastId)).count}`);
  await report(`old key: ${why(await failure(count()))}; ${why(await failure(at(honest).replaceKey(third)))}`);
  await report(`replacement repeated: ${await state(await at(honest).replaceKey(second))}`);
  await report(`its answer lost: ${await state(await at(`${dishonest}/lose-replacement`, second).replaceKey(third))}`);
  const recovered = at(honest, await newKey());
  await registrar.call("ReplaceKey", await recovered.successorProof(signer.id));
  await report(`lost key: ${await state(recovered)}`);
}
