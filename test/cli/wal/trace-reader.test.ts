import {expect, it} from 'vitest'
import {TraceReader} from '../../../src/cli/wal/trace-reader.ts'
import {traceLine} from '../../../src/cli/wal/trace-text.ts'
import type {TraceControl} from '../../../src/disk/tracer/control.ts'
import type {FileOperation, OperationKind} from '../../../src/disk/tracer/records.ts'

/** A trace in memory, whose positions count records. */
class Trace {
  older: FileOperation[] = []
  current: FileOperation[] = []
  readonly reader = new TraceReader({node: 1, trace: this as unknown as TraceControl})
  #ms = 0

  get traceBytes() {
    return this.current.length
  }
  readRotated = () => this.older
  readFrom = (from: number) => ({operations: this.current.slice(from), end: this.current.length})

  add(kind: OperationKind, path = '', more: Partial<FileOperation> = {}): this {
    const times = {beganMs: ++this.#ms, endedMs: ++this.#ms}
    const file = `1-${path.length}` as FileOperation['file']
    this.current.push({kind, path, to: '', file, at: 0, length: 1, error: 0, ...times, ...more} as FileOperation)
    return this
  }

  /** The changes, each with its state and the row that decided it. */
  states(): string[] {
    return this.reader.read().flatMap(row => {
      const {state, by} = row.durability() ?? {}
      return state ? `${row.number} ${state} ${by?.number ?? '-'}` : []
    })
  }
}

it('names the call that made each change durable', () => {
  const trace = new Trace().add('create', 'log').add('write', 'log').add('fsync', 'log')
  trace.add('write', 'log', {at: 1}).add('power-loss').add('create', 'next').add('fsync', '.', {isDirectory: true})
  trace.add('write', 'next', {isSynced: true}).add('write', 'next')
  const states = ['1 committed 3', '2 synced 3', '4 power-loss 5', '6 synced 7', '8 synced 8', '9 unsynced -']
  expect([trace.states(), trace.reader.unsynced]).toEqual([states, 1])
})

it('a write whose fsync failed is durable only when its pages have been written again', () => {
  const trace = new Trace().add('write', 'log').add('write', 'log', {at: 4_096}).add('fsync', 'log', {error: 5})
  trace.add('write', 'log', {at: 4_097}).add('fsync', 'log')
  expect(trace.states()).toEqual(['1 dropped 3', '2 synced 5', '4 synced 5'])
})

it('follows a rotation without a gap or a repetition', () => {
  const trace = new Trace().add('write', 'log', {at: 1}).add('write', 'log', {at: 2})
  trace.reader.read()
  trace.older = trace.add('write', 'log', {at: 3}).current.splice(0)
  trace.add('write', 'log', {at: 4})
  expect(trace.reader.read().map(row => row.operation.at)).toEqual([3, 4])
})

it('fits 80 columns, and is one line in a pipe', () => {
  const [row] = new Trace().add('write', 'data/__cluster_metadata-0/00000000000000000120.log').reader.read()
  const lines = (width?: number) => traceLine(row, {showsNode: true, digits: 5, width, colour: false}).split('\n')
  expect(Math.max(...lines(80).map(line => line.length))).toBeLessThanOrEqual(80)
  expect(lines()).toEqual([expect.stringContaining('00000000000000000120.log')])
})
