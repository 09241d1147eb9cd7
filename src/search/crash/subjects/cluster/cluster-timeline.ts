// A traced run of a cluster, with what its clients have seen.

import type {NodeId} from '../../../../base/ids.ts'
import type {Call, FaultRecord, Operation} from '../../../../checks/evidence.ts'
import {Terms} from '../../../../checks/terms.ts'
import type {Step} from '../../../../disk/power-loss/states/step.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {TOPIC_TAG} from '../../../../disk/tracer/sites.ts'
import {callsAt} from '../../../../workloads/calls/call-history.ts'
import {Recorder} from '../../../../workloads/recorder.ts'
import {type Acknowledgement, type CrashState, cutOf, disksAfter, killAt, Timeline} from '../../trace/timeline.ts'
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

/** A period of a run, with the calls and the tag that the run had at its end. `node`: the one that is tested. */
export interface TimelinePart extends Pick<ClusterTimeline, 'calls' | 'tag'> {
  node: NodeId
  fromMs: number
  toMs: number
}

export class ClusterTimeline extends Timeline {
  declare readonly origin: ClusterState | undefined
  readonly history = new Recorder(monotonicMs)
  calls: Call[] = []
  /** It is part of the names of the topics that its workloads and stages create. */
  tag = TOPIC_TAG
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
  #renewals = 0

  /** The timeline that continues from a crash state. `isSampled`: it knows only a sample of the writes before it. */
  static after(state: ClusterState, isSampled = false): ClusterTimeline {
    const timeline = new ClusterTimeline(disksAfter(state), state)
    timeline.#inherit(state, state.timeline, isSampled)
    return timeline
  }

  /**
   * A period of a run that has ended, as if the nodes had been killed at its beginning and at its end. The pages of an
   * fsync that has failed before it count as written later, so that only its own error can lose any.
   */
  static partOf(run: ClusterTimeline, part: TimelinePart): ClusterTimeline {
    const [from, to] = [part.fromMs, part.toMs].map(atMs => ({...killAt(run, part.node, atMs), timeline: run}))
    const timeline = new ClusterTimeline(disksAfter(from), from)
    timeline.disks = disksAfter(to)
    for (const [node, disk] of timeline.disks) disk.forgetFailedSyncsBefore(cutOf(from, node))
    timeline.#inherit(to, part, false)
    timeline.phases.push(...run.phases.filter(({fromMs}) => fromMs <= part.toMs))
    timeline.endedAtMs = part.toMs
    return timeline
  }

  /** Takes over what the clients had seen by the moment of this state. */
  #inherit(state: ClusterState, {calls, tag}: Pick<TimelinePart, 'calls' | 'tag'>, isSampled: boolean): void {
    const {timeline: parent, atMs} = state
    const sends = parent.history.operations.filter(o => o.do === 'send' && o.invokedAtMs <= atMs)
    for (const send of isSampled ? sampleOfWrites(sends, idOfSend, state) : sends) {
      const number = this.history.operations.length + 1
      const unknown = {result: 'info', offset: undefined, endedAtMs: atMs} as const
      this.history.operations.push({...send, number, ...((send.endedAtMs ?? Infinity) > atMs && unknown)})
    }
    this.calls = callsAt(calls, atMs)
    this.tag = tag
    for (const term of parent.terms.until(atMs)) this.terms.bind(term)
    if (parent.topicCreatedAtMs <= atMs) this.topicCreatedAtMs = parent.topicCreatedAtMs
  }

  /** Lets a stage run again, with new topics. The calls of its earlier run are no longer checked. */
  renewTag(): void {
    this.tag = `${TOPIC_TAG}-${++this.#renewals}`
    this.calls = []
  }

  /** The number of the stage in which this step has ended. */
  stageOf({operation}: Step): number {
    return this.stagesFromMs.findLastIndex(ms => ms <= operation.endedMs)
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
