import {runCheck} from '../../src/checks/check.ts'
import {findCheck} from '../../src/checks/definitions/index.ts'
import type {About, FaultRecord, Operation} from '../../src/checks/evidence.ts'
import {kafka} from '../../src/engines/built-in.ts'
import {about, evidence, reading} from './evidence.ts'

/** Apache Kafka with its defaults and min.insync.replicas=2. */
export const KAFKA: About = {
  ...about,
  leaderWithinMs: 20_000,
  engine: kafka.contract,
  promise: {inSyncMin: 2, unsynced: {setting: 'flush.messages=1', exceptTopics: []}},
}

/** Builds the evidence of a run on t/0. Times are in seconds; an operation takes a millisecond. */
export class Incident {
  readonly evidence = evidence({})
  readonly #replicas: number[]
  readonly #restarts = new Map<number, number>()

  constructor(replicas = [1, 2, 3]) {
    this.#replicas = replicas
    this.reports(0, replicas[0], {})
  }

  did(at: number, parts: Partial<Operation> & Pick<Operation, 'do'>) {
    const number = this.evidence.history.length + 1
    const times = {invokedAtMs: at * 1_000, endedAtMs: at * 1_000 + 1}
    this.evidence.history.push({
      number,
      process: `p${number}`,
      topic: 't',
      partition: 0,
      result: 'ok',
      ...times,
      ...parts,
    })
    return this
  }

  send(at: number, value: string, offset: number | undefined, parts: Partial<Operation> = {}) {
    return this.did(at, {do: 'send', acks: -1, value, offset, ...parts})
  }

  /** Reads the log from offset 0. */
  read(at: number, values: string[], parts: Partial<Operation> = {}) {
    const records = values.map((value, offset) => ({offset, value}))
    return this.did(at, {do: 'read', from: 0, records, highWatermark: values.length, ...parts})
  }

  final(at: number, values: string[], parts: Partial<Operation> = {}) {
    return this.read(at, values, {final: true, ...parts})
  }

  fault(at: number, what: string, nodes: number[], parts: Partial<FaultRecord> = {}) {
    const ended = nodes.map(node => this.#incarnation(node))
    for (const node of nodes) this.#restarts.set(node, (this.#restarts.get(node) ?? 0) + 1)
    this.evidence.faults.push({what, nodes, atMs: at * 1_000, landed: true, ended, ...parts})
    return this
  }

  /** A node reports this of t/0, and of the only partition of group offsets. */
  reports(at: number, node: number, state: {leader?: number; epoch?: number; isr?: number[]; replicas?: number[]}) {
    const replicas = this.#replicas
    const partition = {partition: 0, leader: replicas[0], epoch: 0, replicas, isr: replicas, ...state}
    const partitions = ['t', '__consumer_offsets'].map(topic => ({topic, ...partition}))
    this.evidence.readings.push(reading(node, {incarnation: this.#incarnation(node), partitions}, at * 1_000))
    return this
  }

  check(id: string, of = KAFKA) {
    return runCheck(findCheck(id)!, this.evidence, of, '')
  }

  #incarnation(node: number) {
    return `n${node}.${this.#restarts.get(node) ?? 0}`
  }
}
