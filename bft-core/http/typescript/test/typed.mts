// A user's program. TypeScriptClientIT compiles and runs it in a new project, beside the types of a real group.
import { Client, type Trust, signerFromPem } from "kingcobra-client";
import type { paths } from "./api.js";

declare const process: { argv: string[] };

const [gateway, trustText, pem] = process.argv.slice(2);
const trust: Trust = JSON.parse(trustText);
const client = new Client<paths>({ gateway, trust, signer: await signerFromPem(pem) });

const note = await client.call("Put", { box: "typed", text: "hello" });
const { value, party } = await client.answer("/notes/Look", { party: "depot", box: "typed" });
console.log(party, JSON.stringify([note.text, value.count]));
for await (const event of client.follow(["Note"], { subject: "depot" })) {
  console.log(event.name, event.value.text.toUpperCase());
  break;
}

export async function register(phone: Client<paths>) {
  const id = await client.call("PermitClient", await phone.consent("depot", "BY_PARTY"));
  await client.call("ReplaceKey", await phone.successorProof(id));
}

export async function mistakes() {
  // @ts-expect-error: a wrong request
  await client.call("Putt", { box: "typed", text: "hello" });
  // @ts-expect-error: a wrong field
  await client.call("Put", { box: "typed", text: "hello", txet: "hello" });
  // @ts-expect-error: a wrong type in a query
  await client.call("Look", { party: "depot", box: 1 });
  // @ts-expect-error: no fields
  await client.call("Put");
  // @ts-expect-error: a wrong field of an answer
  note.txet;
  // @ts-expect-error: a request as an event
  client.follow(["Put"]);
  for await (const event of client.follow(["Note"])) {
    // @ts-expect-error: a wrong field of an event
    event.value.txet;
  }
}
