// Finds the types of requests, answers and events in the `paths` that openapi-typescript generates.

type Content<Media extends string, T> = { content: Record<Media, T> };
type Responding<Media extends string, T> = { responses: { 200: Content<Media, T> } };
type Json = "application/json";
type Stream = "text/event-stream";

type OperationOf<Item> = Item extends { post: infer O } ? O : Item extends { get: infer O } ? O : never;
type LastPart<Path> = Path extends `${string}/${infer Rest}` ? LastPart<Rest> : Path;

type Served<Paths, Media extends string, Pattern> = {
  [P in keyof Paths & Pattern]: OperationOf<Paths[P]> extends Responding<Media, unknown> ? P : never;
}[keyof Paths & Pattern];

/** Each operation under its path, and under the last part of that unless another path has the same. */
type Named<Paths, All extends keyof Paths> = {
  [P in All as P | Exclude<LastPart<P>, LastPart<Exclude<All, P>>>]: OperationOf<Paths[P]>;
};

/** Without generated types any name passes, and its answer is unknown. */
export type Requests<Paths> = unknown extends Paths
  ? Record<string, unknown>
  : Named<Paths, Served<Paths, Json, string>>;

export type Events<Paths> = unknown extends Paths
  ? Record<string, unknown>
  : Named<Paths, Served<Paths, Stream, `/${string}/events/${string}`>>;

type Or<T, Otherwise> = [T] extends [never] ? Otherwise : T;

export type RequestOf<Operation> = Operation extends { requestBody: Content<Json, infer Body> }
  ? Body
  : Operation extends { parameters: { query?: infer Query } }
    ? Or<NonNullable<Query>, Record<string, never>>
    : unknown;

export type AnswerOf<Operation> = Operation extends Responding<Json, infer Answer> ? Answer : unknown;

/** A gateway's stream has these beside the service's events. The client never yields them. */
type GatewayEvent<Problem> = Record<string, never> | { after: string; next: string } | { undecoded: string } | Problem;
type Equal<T, Others> = Others extends T ? (T extends Others ? true : never) : never;
type Without<T, Others> = T extends unknown ? (true extends Equal<T, Others> ? never : T) : never;

export type EventOf<Operation> = Operation extends {
  responses: { 200: Content<Stream, infer Data>; default: Content<"application/problem+json", infer Problem> };
}
  ? Or<Without<Data, GatewayEvent<Problem>>, unknown>
  : unknown;
