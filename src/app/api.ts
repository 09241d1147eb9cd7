// What a lab sees of the service under test. `chronik/lab` exports it.
import type {NemesisSpec} from '../cluster/faults/nemesis.ts'

/** The service that `chronik verify app` tests. */
export interface App {
  /** Its first input topic and its first output topic. */
  readonly input: string | undefined
  readonly output: string | undefined
  /** The partitions that it has written to (`invoices/1`), each with the acks of the last write. */
  readonly written: ReadonlyArray<{partition: string; acks: number}>
  /** The outputs that only `compareFinalValues` can judge. */
  readonly aggregates: readonly string[]
  /** The random faults of `--faults` and `--for`. */
  readonly nemesis: NemesisSpec | undefined
  /** The value of `--outage`. */
  readonly outageMs: number | undefined
  /** The numbers of the running instances, from 1. */
  readonly instances: readonly number[]
  /** The running instance that worked most recently. */
  readonly active: number
  /** Why a fault does not apply to this service; undefined if it does. */
  readonly cannot: {crashBeforeFirstCommit?: string; rejectWrites?: string}
  /** Creates the topics, starts every instance, and learns the baseline. */
  start(): Promise<void>
  /** Sends inputs before, during and after `run`, waits for the service to finish, and runs every check. */
  judge(run: () => Promise<unknown>): Promise<void>
  /** Replays all inputs to a fresh service without faults, and compares the aggregates. No step can follow it. */
  compareFinalValues(): Promise<void>
  /** Waits until this many more inputs are processed. False: the time ran out. */
  done(inputs: number, o: {withinMs: number}): Promise<boolean>
  /** Sends SIGKILL to an instance and its children, just before or (by default) just after it commits offsets. */
  kill(instance: number, o?: {commit: 'before' | 'after'}): Promise<void>
  /** Deletes the processed inputs and their offsets, restarts the service, and kills it at its first commit. */
  crashBeforeFirstCommit(): Promise<void>
  /** Sends SIGSTOP to an instance, and waits until its group has rebalanced without it. */
  pause(instance: number): Promise<{undo(): Promise<void>}>
  /** Starts a new instance or restarts one, and waits until it takes part in the work. */
  add(instance: number): Promise<void>
  /** Cuts the network between the service and the brokers. */
  cut(o: {forMs: number}): Promise<void>
  /** Refuses its writes with NOT_ENOUGH_REPLICAS. An instance that commits their inputs anyway is killed. */
  refuseWrites(o: {forMs: number}): Promise<void>
  /**
   * Fails its writes to each topic in turn, with an error that clients do not retry. In this step it may write dead
   * letters or stop. Instances that have stopped are restarted.
   */
  rejectWrites(o: {forMs: number}): Promise<void>
  /** Drops the response to a produce request that the broker has handled. */
  loseResponse(): Promise<void>
  /** Delays each request and each response. */
  slow(o: {byMs: number}): Promise<{undo(): Promise<void>}>
}
