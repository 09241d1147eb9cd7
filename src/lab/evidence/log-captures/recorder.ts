import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {isWritten} from '../../../base/finding/folder.ts'
import {type GroupName, groupName, type NodeId} from '../../../base/ids.ts'
import type {Verdict} from '../../../checks/verdict.ts'
import {withNewerReadings} from '../../../cluster/replica-logs/node-state.ts'
import {ClusterLogs, whyNoLogs} from '../../../cluster/replica-logs/read/cluster-logs.ts'
import {clusterReader} from '../../../engines/find-reader.ts'
import type {EvidenceBook} from '../evidence-book.ts'
import {appendCapture, type LogCapture} from './file.ts'
import {groupOf, withMarksOf} from './subject.ts'

const RESTARTS_MAX = 100
const PARTITIONS_MAX = 8
const RECENT_OPERATIONS = 2_000
/** Reading blocks the workload, so it is limited. */
const READ_MS = {usual: 100, failure: 3_000}

/**
 * Captures the replicas' logs for the report: before nodes are started, and at the end of that step. A kill triggers
 * no capture, because the pause would let writes reach the disk and so hide a loss.
 */
export class LogRecorder {
  readonly #runDir: string
  readonly #book: EvidenceBook
  readonly #snapshot: () => ClusterSnapshot
  #logs: ClusterLogs | undefined
  #restarts = 0
  /** The groups of the last capture before a restart, until one after it has been taken. */
  #awaited: GroupName[] = []

  constructor(o: {runDir: string; book: EvidenceBook; snapshot(): ClusterSnapshot}) {
    this.#runDir = o.runDir
    this.#book = o.book
    this.#snapshot = o.snapshot
  }

  /** Nothing is captured before this. */
  async start(): Promise<void> {
    const whyNot = whyNoLogs(this.#snapshot())
    if (whyNot) this.#append({groups: [], whyNot})
    else this.#logs = new ClusterLogs(await clusterReader(this.#snapshot()))
  }

  /** Returns a function to call with the nodes that were then started. */
  beforeRestart(): ((nodes: NodeId[]) => void) | undefined {
    if (!this.#logs || this.#restarts >= RESTARTS_MAX) return undefined
    const [atMs, current] = [this.#book.now(), this.#currentGroups()]
    const groups = this.#read(current, READ_MS.usual)
    return restarts => {
      if (restarts.length === 0) return
      const isLast = ++this.#restarts === RESTARTS_MAX
      const whyNot = isLast ? `only the first ${RESTARTS_MAX} restarts are recorded` : undefined
      this.#append({atMs, restarts, groups, whyNot})
      this.#awaited = current
    }
  }

  stepEnded(checks: ReadonlyArray<Verdict & {number: string}>): void {
    const failed = [...checks.filter(({result}) => result === 'fail'), ...checks.filter(({loss}) => loss)]
    const verdict = failed.find(one => groupOf(one, this.#book.evidence)) ?? failed.at(0)
    if (verdict) this.#captureFailure(verdict)
    else if (this.#awaited.length > 0) this.#append({groups: this.#read([], READ_MS.usual)})
    this.#awaited = []
  }

  #captureFailure(verdict: Verdict & {number: string}): void {
    const {evidence} = this.#book
    const [subject, ...others] = this.#read([groupOf(verdict, evidence) ?? this.#snapshot().group], READ_MS.failure)
    if (subject) this.#append({check: verdict.number, groups: [withMarksOf(verdict, subject, evidence), ...others]})
  }

  /** The metadata, and the busiest and the newest partitions. */
  #currentGroups(): GroupName[] {
    const sends = this.#book.evidence.history.slice(-RECENT_OPERATIONS).filter(operation => operation.do === 'send')
    const writes = new Map<GroupName, number>()
    for (const group of sends.map(send => groupName(send.topic, send.partition)))
      writes.set(group, (writes.get(group) ?? 0) + 1)
    const newest = [...writes].slice(-PARTITIONS_MAX / 2)
    const busiest = [...writes].sort((a, b) => b[1] - a[1]).slice(0, PARTITIONS_MAX / 2)
    return [this.#snapshot().group, ...[...busiest, ...newest].map(([group]) => group)]
  }

  /** A store keeps everything in its metadata group, so that is always read. */
  #read(groups: readonly GroupName[], withinMs: number): LogCapture['groups'] {
    const snapshot = withNewerReadings(this.#snapshot(), this.#book.evidence.readings)
    const found = this.#logs?.read(snapshot, [...new Set([...groups, snapshot.group, ...this.#awaited])], withinMs)
    return found?.filter(({replicas}) => replicas.length > 0) ?? []
  }

  /** No verdict rests on a capture, so a full disk must not end the step. */
  #append(capture: LogCapture): void {
    isWritten(() => appendCapture(this.#runDir, {atMs: this.#book.now(), ...capture}))
  }
}
