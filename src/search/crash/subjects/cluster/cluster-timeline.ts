// A traced run of a cluster, with what its clients have seen.

import type {Call, FaultRecord, Operation} from '../../../../checks/evidence.ts'
import {Terms} from '../../../../checks/terms.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {callsAt} from '../../../../workloads/calls/call-history.ts'
import {Recorder} from '../../../../workloads/recorder.ts'
import {type Acknowledgement, type CrashState, disksAfter, Timeline} from '../../trace/timeline.ts'
import {sampleOfWrites} from './key-sample.ts'

/** Finds the numbers of the main workload's values in written bytes. */
const VALUE_MARK = /crash(\d+)mark/g

export function markedValue(number: number, bytes: number): string {
  return `crash${number}mark`.padEnd(bytes, `-${number.toString(36)}`)
}

export function idOfValue(value = ''): string {
  return String(Number.parseInt(value.slice('crash'.length), 10))
}

function idOfSend({value}: Operation): string {
  return idOfValue(value)
}

export type ClusterState = CrashState<ClusterTimeline>

export class ClusterTimeline extends Timeline {
  declare readonly origin: ClusterState | undefined
  readonly history = new Recorder(monotonicMs)
  readonly calls: Call[] = []
  readonly terms = new Terms()
  /** The partitions, pauses and other faults of its script. */
  readonly faults: FaultRecord[] = []
  /** When the creation of the topic was acknowledged. */
  topicCreatedAtMs = Infinity
  /** How many records the main script wrote until no site was new. */
  mainWrites = 0
  /** How many rounds of varied writes it has had. */
  rounds = 0
  /** When each stage of its script began. */
  readonly stagesFromMs: number[] = []

  /** The timeline that continues from a crash state. `isSampled`: it knows only a sample of the writes before it. */
  static after(state: ClusterState, isSampled = false): ClusterTimeline {
    const {timeline: parent, atMs} = state
    const timeline = new ClusterTimeline(disksAfter(state), state)
    const sends = parent.history.operations.filter(o => o.do === 'send' && o.invokedAtMs <= atMs)
    for (const send of isSampled ? sampleOfWrites(sends, idOfSend, state) : sends) {
      const number = timeline.history.operations.length + 1
      const unknown = {result: 'info', offset: undefined, endedAtMs: atMs} as const
      timeline.history.operations.push({...send, number, ...((send.endedAtMs ?? Infinity) > atMs && unknown)})
    }
    for (const call of callsAt(parent.calls, atMs)) timeline.calls.push(call)
    for (const term of parent.terms.until(atMs)) timeline.terms.bind(term)
    if (parent.topicCreatedAtMs <= atMs) timeline.topicCreatedAtMs = parent.topicCreatedAtMs
    return timeline
  }

  /** Leaves only a sample of the writes in the history, and no read. False: the sample would be most of them. */
  forgetMostWrites(): boolean {
    const {operations} = this.history
    const sends = operations.filter(o => o.do === 'send')
    const sample = sampleOfWrites(sends, idOfSend)
    if (2 * sample.length > sends.length) return false
    operations.splice(0, Infinity, ...sample.map((send, at) => ({...send, number: at + 1})))
    return true
  }

  acknowledgedBy(atMs: number): Operation[] {
    return this.history.operations.filter(o => o.do === 'send' && o.result === 'ok' && (o.endedAtMs ?? 0) <= atMs)
  }

  acknowledgements(): Acknowledgement[] {
    return this.acknowledgedBy(this.endedAtMs)
      .map(({value, endedAtMs = 0}) => ({id: idOfValue(value), atMs: endedAtMs}))
      .sort((a, b) => a.atMs - b.atMs)
  }

  idsIn(data: Uint8Array): string[] {
    const text = Buffer.from(data.buffer, data.byteOffset, data.length).toString('latin1')
    return Array.from(text.matchAll(VALUE_MARK), ([, id]) => id)
  }

  override responsesBy(atMs: number): number {
    const ended = [...this.history.operations, ...this.calls].map(one => one.endedAtMs ?? Infinity)
    return [...ended, this.topicCreatedAtMs].filter(ms => ms <= atMs).length + this.terms.until(atMs).length
  }
}
