// The caller of TypeScriptDoor. It prints its key, and then answers each line "ID VERB SUBJECT JSON" with "ID JSON".
// The arguments are the URLs of the client's module and of the relay. Any failure ends the process.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";

const [module, gateway] = process.argv.slice(2);
const { Client, signerOf } = await import(module);
const signer = await signerOf(await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]));
const client = new Client({ gateway, trust: JSON.parse(readFileSync("trust.json", "utf8")), signer });

const verbs = {
  call: (path, request) => client.call(path, request),
  async follow(after, count) {
    let read = 0;
    for await (const _ of client.follow(["Tick"], { after })) {
      if (++read === count) {
        return read;
      }
    }
  },
};

console.log(signer.id);
createInterface({ input: process.stdin }).on("line", async line => {
  const [, id, verb, subject, json] = /^(\S+) (\S+) (\S+) (.*)$/.exec(line);
  console.log(id, JSON.stringify(await verbs[verb](subject, JSON.parse(json))));
});
