// What an engine gives `verify restart` and the workload `generated-calls`: its calls, and a reader of its state.

export type Json = null | boolean | number | string | readonly Json[] | {readonly [key: string]: Json | undefined}

/** In the strings of generated arguments, it is replaced by `Scope.name`. */
export const SCOPE = '{scope}'

/** The part of JSON Schema from which arguments are generated. */
export interface ArgumentSchema {
  /** Default: `object`. */
  type?: 'object' | 'array' | 'integer' | 'boolean' | 'string'
  /** The only values that are generated; repeat one to make it more likely. Shrinking prefers the first. */
  enum?: readonly Json[]
  /** Further values, which start a timer that ends within `expiryMs`. Only some servers get them, and wait. */
  expiring?: readonly Json[]
  oneOf?: readonly ArgumentSchema[]
  properties?: Readonly<Record<string, ArgumentSchema>>
  /** The other properties are options: a call has a few, and loses them if the broker refuses it, or by shrinking. */
  required?: readonly string[]
  /** Of an option: how often it is present, from 0 to 1. Default: so that a call has about two options. */
  probability?: number
  items?: ArgumentSchema
  /** Default: 1 and 2. */
  minItems?: number
  maxItems?: number
  /** Integers are small, or at one of these limits. */
  minimum?: number
  maximum?: number
}

/** The part of a server that belongs to one sequence of calls. Many sequences share a server. */
export interface Scope {
  /** Lower-case letters and digits, and no prefix of another scope's. Begin every topic, key, user or group with it. */
  readonly name: string
  /** This sequence may make `serverWide` calls, so its state includes what belongs to no scope. One per server. */
  readonly ownsServer: boolean
  /** The number of nodes: 1 or 3. */
  readonly nodes: number
  /** For what later calls and `state` need, such as the ids of leases. It is empty at first, and outlives restarts. */
  readonly memory: Map<string, unknown>
}

export interface CallContext extends Scope {
  readonly signal: AbortSignal
  /**
   * Records a request as it was sent, as one JavaScript statement that can use `StandaloneScript.prelude`. Findings
   * show these lines. Default: the call's name and arguments.
   */
  record(statement: string): void
}

/** `refused`: the broker's reason. A call that throws has an unknown outcome, and its sequence is not compared. */
export type CallResult = {refused: string} | undefined

export interface Call<Client> {
  name: string
  /** An object. Default: no arguments. */
  arguments?: ArgumentSchema
  /** How often it is chosen, relative to the others. Default: 1. */
  weight?: number
  /** Every sequence begins with these calls, in their order. With `weight: 0`, they occur nowhere else. */
  isFirst?: boolean
  /** The name of a call that is put before this one, unless the sequence has made it already. */
  needs?: string
  /**
   * It changes what belongs to no scope: authentication, compaction, a broker's settings. Only the sequence that
   * `ownsServer` makes it, while no other makes calls. It must leave the other scopes readable.
   */
  serverWide?: boolean
  /** It could make other clients' requests fail, so it is not made during faults. Default: `serverWide`. */
  disturbsOthers?: boolean
  /** It makes the broker write a checkpoint, so that earlier writes need no replay. Some rounds leave it out. */
  checkpoints?: boolean
  /** It is generated only for this number of nodes. */
  nodes?: 1 | 3
  // biome-ignore lint/suspicious/noExplicitAny: the schema gives the type
  make(client: Client, args: any, context: CallContext): Promise<CallResult> | Promise<void>
}

/** What lies between two states. `replica`: they are of two nodes, at the same time. */
export type Transition = 'stop' | 'kill' | 'power loss' | 'replica'

/** A state as its leaves, by their keys joined with `/`. An array is one leaf. */
export type FlatState = Readonly<Record<string, Json | undefined>>

export interface FieldDifference {
  path: string
  /** Undefined: the field is absent. */
  before?: Json
  after?: Json
}

/** A field that may differ. Reports count how often each did. */
export interface IgnoredField {
  path: RegExp
  /** Why, with the place in the broker's documentation or source. */
  reason: string
  /** Default: all. A field that is ignored for all, without `when`, also need not settle. */
  across?: readonly Transition[]
  /** Narrows the rule, for example to a number that rises. */
  when?(difference: FieldDifference, states: {before: FlatState; after: FlatState}): boolean
}

/** For a script that repeats a finding with Node.js alone. chronik adds the code that starts and stops the broker. */
export interface StandaloneScript {
  /**
   * The source of an ES module's top level, which imports only `node:` modules, as `await import(…)`. The constants
   * `host` and `port` are the client address of the first node. It defines `async function connect()`, which is called
   * after each start and again while it throws, and whatever the recorded statements use.
   */
  prelude: string
  /** An expression, which may use `await`, whose value shows the scope's state, or at least these fields of it. */
  state(scope: Scope, paths: readonly string[]): string
}

/** How to tell that a start has replayed writes from a log, and how to make that likely. */
export interface Replay<Client> {
  /** Called once a node serves after a kill or power loss. `output` is what it has printed during that start. */
  hasHappened(client: Client, context: {output: string; signal: AbortSignal}): boolean | Promise<boolean>
  /** Settings that put off checkpoints. Some servers get them, and make no call that `checkpoints` before a crash. */
  settings?: Readonly<Record<string, string>>
}

/** For a broker that copies data within a scope, as a mirror does. */
export interface Copies {
  /** Where a copy differs from its origin: `before` is what it should have, and `after` what it has. */
  behind(state: FlatState, scope: Scope): FieldDifference[]
  /** How long a copy may take to catch up after a restart. */
  catchUpMs: number
}

/** What is not generated during faults, because it is known to make the replicas differ. */
export interface KnownTrigger {
  /** It matches the names of calls. */
  calls: RegExp
  /** The name of an option, at any depth. Default: the whole call. */
  option?: string
  /** The bug or the documented behaviour. */
  reason: string
}

/** `Node` is an `EngineNode`. */
export interface GeneratedCalls<Client, Node> {
  /**
   * Opens a client of this node, which all sequences use at the same time. It is called after each start, and again
   * while it throws, which it must do until the node serves requests. `running` includes the node. With
   * `duringFaults`, the other running nodes may be unreachable, and it must not wait for them.
   */
  connect(node: Node, context: {running: readonly Node[]; duringFaults?: boolean; signal: AbortSignal}): Promise<Client>
  close?(client: Client): unknown
  /** A function is called once, with the first server, so it can ask the broker which options it has. */
  calls: ReadonlyArray<Call<Client>> | ((client: Client) => Promise<ReadonlyArray<Call<Client>>>)
  /** If `calls` is a function: the calls that it is expected to return. `explore` plans its runs with them. */
  expectedCalls?: ReadonlyArray<Omit<Call<Client>, 'make'>>
  /** The workload `generated-calls` leaves these out. */
  knownTriggers?: readonly KnownTrigger[]
  /** The topics that a scope's calls may create, change or delete. The checks of other workloads leave them out. */
  topics?(scope: Scope): readonly string[]
  /**
   * All that the API shows of the scope, from the client's own node where the API allows that. It must change nothing.
   * Put collections in objects, by name or offset, and sort arrays. It is called again while it throws.
   */
  state(client: Client, scope: Scope, options: {signal: AbortSignal}): Promise<Json>
  /** What is compared between replicas, if `state` is always answered by a leader. Default: `state`. */
  replicaState?(client: Client, scope: Scope, options: {signal: AbortSignal}): Promise<Json>
  ignored?: readonly IgnoredField[]
  /** With it, a pass requires starts that have replayed writes. Without it, the result says that none were counted. */
  replay?: Replay<Client>
  copies?: Copies
  /**
   * Server settings, as for `--set`. Each server gets one alternative of each list; shrinking prefers the first, which
   * is usually `{}`. A list of one is always in force. The user's own settings take precedence.
   */
  settings?: ReadonlyArray<ReadonlyArray<Readonly<Record<string, string>>>>
  /** Makes the running nodes discard their logs, so that an absent one needs a snapshot. Default: a clean restart. */
  snapshot?(clients: readonly Client[], scopes: readonly Scope[], options: {signal: AbortSignal}): Promise<void>
  /** What a node prints when it sends or installs a snapshot. An absence then counts only if one has printed it. */
  snapshotLine?: RegExp
  /** A state has settled when it is unchanged for this long. Default: 150; five times as long on three nodes. */
  quietMs?: number
  /** How long after the last call `expiring` values may change the state. Default: 2,500. */
  expiryMs?: number
  /** One node can run by itself, although `minNodes` is higher. */
  standalone?: boolean
  /** Default: 40. Use more if a restart is slow. */
  sequencesPerServer?: number
  script?: StandaloneScript
}
