import type { Member, Type } from "./codec.js";

/** The public keys of the voting replicas, by replica id. */
export interface Configuration {
  number: number;
  voters: Record<string, string>;
}

export interface Entry {
  service: string;
  kind: string;
  name: string;
  type: number;
  answer: number;
  typeHashes: string;
  answerHashes: string;
}

/** The file that `kingcobra trust` prints. It must not come from the gateway. */
export interface Trust {
  format: string;
  group: string;
  history: string;
  configuration: Configuration;
  /** The pages of links from the genesis to that configuration. */
  chain: string[];
  statuses: Record<string, string>;
  entries: Entry[];
  types: { form: string; name: string; members: Member<number>[] }[];
}

/** The types by index, with references in place of their members' indexes. */
export function typesOf(trust: Trust): Type[] {
  const types = trust.types.map((type): Type => ({ ...type, members: [] }));
  trust.types.forEach((type, index) => {
    types[index].members = type.members.map(member => ({ ...member, type: types[member.type] }));
  });
  return types;
}

/** Finds a request or an event by its name, by the last word of that, or by its path at a gateway. */
export function entryOf(trust: Trust, name: string, isEvent = false): Entry {
  const all = trust.entries.filter(entry => (entry.kind === "EVENT") === isEvent);
  const [, service, last = name] = /^\/([^/]+)\/(?:events\/)?(.+)$/.exec(name) ?? [];
  const near = all.filter(entry => !service || entry.service === service);
  const exact = near.filter(entry => entry.name === last);
  const found = exact.length > 0 ? exact : near.filter(entry => entry.name.endsWith(`.${last}`));
  if (found.length !== 1) {
    throw new TypeError(`expected one of [${all.map(entry => entry.name)}], got ${name}`);
  }
  return found[0];
}
