// A workload as in Maelstrom: a client interface, a generator that calls it, and a check of the calls.

import type {ClientFactory, LogAddress} from '../../base/contracts/log-client.ts'
import type {NodeId} from '../../base/ids.ts'
import type {About, Call} from '../../checks/evidence.ts'
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import type {Period} from '../../checks/promise/timeline.ts'

/** The broker's reason for refusing a call that has certainly had no effect. */
export interface Rejected {
  rejected: string
}

/**
 * A method of a workload's client. The request and the result must be JSON. A call that throws, or outlasts its signal,
 * has an unknown outcome, so a method must not retry what may have taken effect.
 */
export type Method<Request, Result = void> = (
  request: Request,
  options: {signal: AbortSignal},
) => Promise<Result | Rejected>

/** Calls to one client do not overlap. chronik replaces a client after a call that did not succeed. */
export interface WorkloadClient {
  close(): void | Promise<void>
}

export type MethodName<Client> = Exclude<keyof Client, 'close'> & string
type RequestOf<M> = M extends (request: infer Request, ...rest: never[]) => unknown ? Request : never
type ResultOf<M> = M extends (...args: never[]) => infer Result ? Exclude<Awaited<Result>, Rejected> : never

/** A call of one of these methods, with the types of its request and its result. */
export type CallOf<Client, Name extends MethodName<Client> = MethodName<Client>> = {
  [F in Name]: Omit<Call, 'f' | 'request' | 'result' | 'value'> & {f: F; request: RequestOf<Client[F]>} & (
      | {result: 'ok'; value: ResultOf<Client[F]>}
      | {result: 'fail' | 'info'; value?: undefined}
    )
}[Name]

/** One client, whose calls are recorded. Its methods do not throw for a call that fails. */
export interface Process<Client> {
  /** One attempt. */
  call<F extends MethodName<Client>>(f: F, request: RequestOf<Client[F]>): Promise<CallOf<Client, F>>
  /**
   * Repeats a call until it succeeds and `accepts` its result, for at most the time of two failovers. Returns the last
   * attempt. If it gives up in the final read of a healed cluster, the workload fails.
   */
  retry<F extends MethodName<Client>>(
    f: F,
    request: RequestOf<Client[F]>,
    accepts?: (value: ResultOf<Client[F]>) => boolean,
  ): Promise<CallOf<Client, F>>
}

export interface WorkloadContext<Client> {
  /** Begin each name in the broker with this. It is unique to the workload and the run. */
  readonly prefix: string
  /** The replication factor of new topics. */
  readonly replicas: number
  readonly failoverTimeoutMs: number
  /** The writes per second that the lab or `--rate` asks of a broker without a log. */
  readonly rate?: number
  /** The weights of this workload's features in `LoadSpec.mix`, without its name. Undefined: the lab has no mix. */
  readonly mix?: Readonly<Record<string, number>>
  /** The calls that have completed. In `finalRead`, that is all of them. */
  readonly calls: ReadonlyArray<CallOf<Client>>
  /** Aborted when the current phase has to end. */
  readonly signal: AbortSignal
  /** Seeded. Returns an integer from 0 to `n - 1`. */
  readonly random: {below(n: number): number}
  /** The nodes that serve clients, including those that are down. */
  brokers(): NodeId[]
  /** All nodes run, and no fault is in force. */
  isHealed(): boolean
  /** A cluster also counts as healed while a minority with damaged files refuses to start. Such a node is not up. */
  isUp(node: NodeId): boolean
  /** Declares that the workload deletes this topic or its replicas, so that other checks leave it out. */
  mayDelete(topic: string): void
  /** The process with this name. With `node`, its client gets only that broker's address. `leader` is recorded. */
  process(name: string, options?: Pick<Call, 'node' | 'leader'>): Process<Client>
  /** Ends early when `signal` is aborted. */
  pause(ms: number): Promise<void>
  now(): number
  /**
   * Makes each replica of a partition its leader in turn, and yields its node. Skips those that cannot be made so. In
   * the final read of a healed cluster, it yields a node again if that has lost the leadership meanwhile, and an intact
   * replica that never leads throughout makes the result unknown, unless the brokers cannot move leaders.
   */
  eachLeader(log: LogAddress): AsyncIterable<NodeId>
}

export interface Anomaly {
  /** A name for programs, such as `lost` or `duplicate`. */
  kind: string
  /** The method whose effect was undone, if the kind covers several. */
  undone?: string
  text: string
  /** The few calls that show it. `text` is shown in place of a call's request and result. */
  calls: ReadonlyArray<Pick<Call, 'number'> & {text?: string}>
  nodes?: NodeId[]
  /**
   * The writes whose loss explains it. It is LOST instead of FAIL if the faults permit the loss of each. Without this,
   * faults that permit the loss of any earlier call make the kind `lost` LOST, and other kinds unknown.
   */
  lost?: readonly LostWrite[]
  /** It fails even after faults that permit the broker to forget acknowledged calls. */
  isNeverPermitted?: boolean
}

export interface Findings {
  anomalies: readonly Anomaly[]
  /** What was examined, such as `120 messages, 14 of them sent again`. */
  seen: string
  /** Why the calls prove too little for a pass. */
  unknown?: string
  /** The same, if the only reason is that too few calls succeeded. A crash state may end a workload that early. */
  insufficient?: string
}

/** What the faults of a run permit. */
export interface FaultEffects {
  /** The wall clock of a node was changed. */
  hasClockChanged: boolean
  /** When a limit that began at `fromMs` ended. That is later than their sum if the run waited for a CPU. */
  endOfLimit(fromMs: number, limitMs: number): number
  /** What a limit on a topic's size may count for each record beside its value, if the engine declares that. */
  recordOverheadBytes?: number
  /** Can a changed clock have made a record expire early, by the end of this read? */
  mayExpireEarly(log: LogAddress, read: Pick<Call, 'endedAtMs'>): boolean
  /** The times of the faults that can have destroyed this write. Empty: the broker has to keep it. */
  lossPeriods(write: LostWrite): Period[]
  /** Were the node's files damaged at the time of this call, so that it need not catch up? */
  mayStayBehind(node: NodeId, call: Pick<Call, 'endedAtMs'>): boolean
  /** Does the broker permit this read to see records that this call has removed from the start of the log? */
  mayForgetLogStart(log: LogAddress, deletion: Pick<Call, 'endedAtMs'>, read: Pick<Call, 'endedAtMs'>): boolean
  /** May the broker undo a deletion without a response, which this read has shown before this append? */
  mayUndoDeletion(log: LogAddress, read: Pick<Call, 'invokedAtMs'>, append: Pick<Call, 'endedAtMs'>): boolean
}

export interface WorkloadDefinition<Client extends WorkloadClient = WorkloadClient> {
  /** Lower-case letters, digits and hyphens. Its check has the same name. */
  name: string
  /** What must hold, in one line. */
  title: string
  /** Absent: the engine supplies it. */
  client?: ClientFactory<Client>
  /** The deadline of each method, if it is not 3 s. */
  deadlinesMs?: Partial<Record<MethodName<Client>, number>>
  /** Schemas of results, such as zod's. A result that does not match makes the run's result unknown. */
  results?: Partial<Record<MethodName<Client>, {safeParse(value: unknown): {success: boolean}}>>
  /** `run` can continue after a `finalRead`, so `load.readWorkloads` can check it in the middle of a lab. */
  isResumable?: boolean
  /** `crash-points` traces `run` until so many calls have succeeded, however long that takes. Default: 600. */
  tracedCalls?: number
  /** Runs once, before the first fault. */
  setup?(context: WorkloadContext<Client>): Promise<unknown>
  /** Makes calls until `context.signal` is aborted. */
  run(context: WorkloadContext<Client>): Promise<unknown>
  /**
   * Reads the final state. It must work from `context.calls` alone: `crash-points` runs it after each recovery, with
   * the calls up to that crash.
   */
  finalRead(context: WorkloadContext<Client>): Promise<unknown>
  /** The nodes that lead what the workload uses, where `cluster.leader` cannot see that. One may appear repeatedly. */
  leaders?(calls: ReadonlyArray<CallOf<Client>>): NodeId[]
  /** A pure function of the calls, in the order of their invocation, so that `report check` can run it again. */
  check(
    calls: ReadonlyArray<CallOf<Client>>,
    about: Pick<About, 'nodes' | 'replicas' | 'engine'>,
    faults: FaultEffects,
  ): Findings
}

/** Declares a workload for `load.start({workloads})`. */
export function defineWorkload<Client extends WorkloadClient>(
  definition: WorkloadDefinition<Client>,
): WorkloadDefinition<Client> {
  return definition
}

// biome-ignore lint/suspicious/noExplicitAny: the type of a client is invariant, so no other type covers all of them
export type AnyWorkload = WorkloadDefinition<any>
