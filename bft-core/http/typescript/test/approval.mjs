// A party calls a governed command. TypeScriptClientIT compares the output.
import { readFileSync } from "node:fs";
import { Client, signerFromPem } from "../dist/client.js";

const [trustFile, gateway, pem] = process.argv.slice(2);
const client = new Client({ gateway, trust: JSON.parse(readFileSync(trustFile, "utf8")), signer: await signerFromPem(pem) });
const error = await client.call("Censor", { party: "acme", box: "any" }).catch(error => error);
console.log(`${error.name} ${error.proposal}`);
