// Small commands with error handlers and recoveries, some correct and some not, as subjects that run in memory.
import fc from 'fast-check'
import {COMMAND_PLAN} from '../../../src/search/crash/plan/command-plan.ts'
import type {CheckOptions, CheckOutcome, MissedReplay, Replay, Subject} from '../../../src/search/crash/subject.ts'
import type {CrashState, Injection} from '../../../src/search/crash/trace/timeline.ts'
import {Exit, FakeRun, failedWith} from './fake-program.ts'

/** The first of each list is correct. */
const CHOICES = {
  store: ['replaced file', 'log'],
  save: ['atomic', 'no fsync', 'no directory fsync', 'fsync after rename', 'in place', 'deletes first'],
  ignores: ['nothing', 'write', 'fsync', 'directory fsync', 'rename', 'read', 'read in recovery'],
  attempts: [1, 3],
  reads: ['through a mapping', 'with calls'],
  onError: ['exit', 'save again', 'clean up and go on'],
  recovery: ['repair', 'rewrite if damaged', 'rewrite if damaged and long', 'take the temporary file'],
} as const
type Choice<Name extends keyof typeof CHOICES> = (typeof CHOICES)[Name][number]

export interface Design {
  store: Choice<'store'>
  ignores: Choice<'ignores'>
  /** How often it tries a rename or a read. */
  attempts: Choice<'attempts'>
  /** Only calls can fail. */
  reads: Choice<'reads'>
  onError: Choice<'onError'>
  recovery: Choice<'recovery'>
  /** How the whole file is written by the run, by its error handler, and by the recovery. */
  save: Choice<'save'>
  handlerSave: Choice<'save'>
  recoverySave: Choice<'save'>
}

export const CORRECT: Design = {
  store: 'log',
  ignores: 'nothing',
  attempts: 1,
  reads: 'through a mapping',
  onError: 'exit',
  recovery: 'repair',
  save: 'atomic',
  handlerSave: 'atomic',
  recoverySave: 'atomic',
}

/** Most programs have at most one mistake, so that a shallow one does not hide it. */
function mostlyFirst<T>(all: readonly T[], weight: number) {
  return fc.oneof({arbitrary: fc.constant(all[0]), weight}, {arbitrary: fc.constantFrom(...all), weight: 2})
}

export const designs: fc.Arbitrary<Design> = fc.record({
  store: fc.constantFrom(...CHOICES.store),
  ignores: mostlyFirst(CHOICES.ignores, 4),
  attempts: fc.constantFrom(...CHOICES.attempts),
  reads: fc.constantFrom(...CHOICES.reads),
  onError: fc.constantFrom(...CHOICES.onError),
  recovery: mostlyFirst(CHOICES.recovery, 1),
  save: mostlyFirst(CHOICES.save, 8),
  handlerSave: mostlyFirst(CHOICES.save, 2),
  recoverySave: mostlyFirst(CHOICES.save, 2),
})

const VALUES = ['v101', 'v102', 'v103']

class CommandRun extends FakeRun {
  override printedBy(atMs: number) {
    return Buffer.from(this.acknowledged.flatMap(one => (one.atMs <= atMs ? one.id : [])).join())
  }
}

export class GeneratedProgram implements Subject {
  readonly promise = {powerLoss: 'all-nodes', replicas: 1} as const
  readonly planner = COMMAND_PLAN
  readonly program = {summary: [], files: {}, instructions: '', nodes: 1}
  readonly #design: Design

  constructor(design: Design) {
    this.#design = design
  }

  async trace() {
    return this.#perform(new CommandRun())
  }

  async replay(injection: Injection): Promise<Replay | MissedReplay> {
    const run = this.#perform(new CommandRun(injection.source.origin, injection))
    return run.hasMetFault ? {timeline: run} : {missed: 'not reached'}
  }

  async check(state: CrashState, options: Partial<CheckOptions> = {}): Promise<CheckOutcome> {
    const recovery = this.#perform(new CommandRun(state))
    const {values} = recordsIn(recovery.read('data'))
    if (recovery.acknowledged.some(({id}) => !values.includes(id))) return failedWith({harm: 'loss'})
    return {result: 'pass', recovery: options.wantsTrace?.(recovery) ? recovery : undefined}
  }

  #perform(run: CommandRun) {
    try {
      if (run.origin) this.#recover(run)
      else this.#run(run)
    } catch (error) {
      if (!(error instanceof Exit)) throw error
    }
    return run.end()
  }

  #run(disk: CommandRun) {
    const {store, save, onError, handlerSave} = this.#design
    let text = ''
    for (const value of VALUES) {
      const record = `>${value}`
      try {
        if (store === 'log' && text !== '') this.#append(disk, record)
        else this.#save(disk, this.#load(disk, 'read') + record, save)
      } catch (error) {
        if (onError === 'exit' || !(error instanceof Exit)) throw error
        this.#save(disk, onError === 'save again' ? text + record : text, handlerSave)
        if (onError === 'clean up and go on') continue
      }
      text += record
      disk.acknowledge(value)
    }
  }

  #recover(disk: CommandRun) {
    const {recovery, recoverySave} = this.#design
    if (recovery === 'take the temporary file' && disk.read('tmp') !== undefined)
      disk.call('rename', 'tmp', {to: 'data'})
    const {values, valid} = recordsIn(this.#load(disk, 'read in recovery'))
    if (valid === (disk.read('data') ?? '')) return
    const rewrites =
      recovery === 'rewrite if damaged' || (recovery === 'rewrite if damaged and long' && values.length > 1)
    if (rewrites) return this.#save(disk, valid, recoverySave)
    disk.call('truncate', 'data', {at: valid.length})
    disk.call('fsync', 'data')
  }

  #append(disk: CommandRun, record: string) {
    for (const part of [record.slice(0, 1), record.slice(1)]) this.#attempt('write', () => disk.write('data', part))
    this.#attempt('fsync', () => disk.call('fsync', 'data'))
  }

  #save(disk: CommandRun, text: string, how: Choice<'save'>) {
    const path = how === 'in place' ? 'data' : 'tmp'
    const fsync = (file: string) => this.#attempt('fsync', () => disk.call('fsync', file))
    if (how === 'deletes first' && disk.read('data') !== undefined) disk.call('unlink', 'data')
    disk.open(path)
    if (text !== '') this.#attempt('write', () => disk.write(path, text))
    if (how !== 'no fsync' && how !== 'fsync after rename') fsync(path)
    if (path === 'tmp') this.#attempt('rename', () => disk.call('rename', 'tmp', {to: 'data'}))
    if (how === 'fsync after rename' && disk.read('data') !== undefined) fsync('data')
    if (how !== 'no directory fsync') this.#attempt('directory fsync', () => disk.call('fsync', '.'))
  }

  /** A file whose read error is ignored counts as empty. */
  #load(disk: CommandRun, call: Choice<'ignores'>) {
    let text = ''
    this.#attempt(call, () => {
      text = (this.#design.reads === 'with calls' ? disk.load('data') : disk.read('data')) ?? ''
    })
    return text
  }

  #attempt(call: Choice<'ignores'>, work: () => void) {
    const {attempts, ignores} = this.#design
    for (let left = /^(rename|read)/.test(call) ? attempts : 1; left > 0; left--) {
      try {
        return work()
      } catch (error) {
        if (left === 1 && ignores !== call) throw error
      }
    }
  }
}

function recordsIn(text = '') {
  const [valid] = text.match(/^(>v\d{3})*/)!
  return {valid, values: valid.split('>').slice(1)}
}
