// Says what a lab is waiting for when a call takes long.
import type {ConditionInfo} from './condition-info.ts'

const SLOW_MS = 10_000

const condition = ([given]: readonly unknown[]): string => (given as ConditionInfo).awaited ?? 'a condition'

/** By method. Any other call is shown by its name. */
const AWAITED: Readonly<Record<string, string | ((args: readonly unknown[]) => string)>> = {
  'app.compareFinalValues': 'the fault-free replay',
  'app.start': 'the service to start and process its first inputs',
  'check.replicas': 'the replicas to be read',
  'cluster.act': ([action]) => `the action ${(action as {do: string}).do} to complete`,
  'cluster.kill': 'the kill, and the election after it',
  'cluster.leader': ([group]) => (group === undefined ? 'a leader' : `a leader of ${group}`),
  'cluster.restart': 'the nodes to restart',
  'cluster.seen': condition,
  'cluster.start': 'the nodes to start',
  'cluster.topics': 'the nodes to list the same topics',
  'cluster.until': condition,
  'crashStates.check': 'the recoveries from crash states',
  'crashStates.trace': 'the trace of a cluster from its first start to its stop',
  'load.acknowledged': ([n]) => `${n} acknowledged writes`,
  'load.committed': 'a transaction to commit',
  'load.start': 'the workload to start',
  'load.stop': 'the final read',
  'node.kill': 'the kill, and the election after it',
  'node.start': 'a node to start',
  'node.stop': 'a node to stop',
  'topics.readBack': ([topic]) => `the final read of ${topic}`,
  'topics.write': ([topic]) => `writes to ${topic}`,
  'writer.acknowledged': ([n]) => `${n} acknowledged writes`,
}

/** The calls within a step report their own waits, and rapid faults their progress. */
const ENCLOSING: ReadonlySet<string> = new Set(['step', 'rapidFaults'])

/** What a call waits for, to follow the words "waiting for". */
export function awaitedBy(method: string, args: readonly unknown[]): string | undefined {
  if (ENCLOSING.has(method)) return undefined
  // The service's faults and steps report their own waits, with its progress.
  if (method.startsWith('app.') && !(method in AWAITED)) return undefined
  const awaited = AWAITED[method] ?? method
  return typeof awaited === 'string' ? awaited : awaited(args)
}

export class SlowCalls {
  readonly #report: (awaited: string) => void

  constructor(report: (awaited: string) => void) {
    this.#report = report
  }

  /** Reports `awaited` once, if the promise is still pending after ten seconds. */
  watch<T>(awaited: string | undefined, promise: Promise<T>): Promise<T> {
    if (awaited === undefined) return promise
    const timer = setTimeout(() => this.#report(awaited), SLOW_MS).unref()
    return promise.finally(() => clearTimeout(timer))
  }
}
