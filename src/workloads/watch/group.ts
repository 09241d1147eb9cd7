// A few keys with one writer. It leaves them after a write with an unknown outcome, so their history is a sequence.
import type {CallOf} from '../calls/definition.ts'
import type {KeyChange, WatchClient} from './client.ts'
import type {WatchCall} from './keys.ts'

export type Write = CallOf<WatchClient, 'write' | 'transact' | 'deleteRange' | 'revokeLease'>

/** A write that was not rejected. */
export interface Step {
  group: Group
  call: Write
  changes: KeyChange[]
  /** It is not part of this revision. */
  after: number
  /** It is part of this revision. Infinity: no call has shown that it was committed. */
  by: number
  /** The call that has shown that. */
  proof?: WatchCall
}

export class Group {
  readonly prefix: string
  readonly steps: Step[] = []
  /** The keys that exist after all steps. */
  readonly keys = new Map<string, {lease?: string}>()

  constructor(prefix: string) {
    this.prefix = prefix
  }

  /** The lease of some of its keys. */
  get lease(): string | undefined {
    return [...this.keys.values()].find(({lease}) => lease !== undefined)?.lease
  }

  get isInDoubt(): boolean {
    return this.steps.some(step => step.by === Infinity)
  }

  /** Only a revocation is ever repeated, and its attempts are one step. */
  add(call: Write): void {
    if (call.result === 'fail') return
    const last = this.steps.at(-1)
    const isRepeated = call.f === 'revokeLease' && last?.call.f === 'revokeLease' && last.by === Infinity
    const step = isRepeated ? last : this.#newStep(call)
    if (call.value?.revision !== undefined) commitAt(step, call.value.revision, call)
  }

  /** The ids of its entries after so many steps. */
  stateAfter(steps: number): Set<string> {
    const changes = this.steps.slice(0, steps).flatMap(step => step.changes)
    const latest = new Map(changes.map(change => [change.key, change]))
    return new Set([...latest.values()].filter(({value}) => value !== null).map(idOf))
  }

  /** The changes of one key, in order. */
  versionsOf(key: string): Array<{step: Step; change: KeyChange}> {
    return this.steps.flatMap(step => step.changes.filter(change => change.key === key).map(change => ({step, change})))
  }

  #newStep(call: Write): Step {
    const step = {group: this, call, changes: this.#changesOf(call), after: this.steps.at(-1)?.by ?? 0, by: Infinity}
    for (const {key, value} of step.changes)
      if (value === null) this.keys.delete(key)
      else this.keys.set(key, {lease: call.f === 'write' ? call.request.lease : undefined})
    this.steps.push(step)
    return step
  }

  #changesOf({f, request}: Write): KeyChange[] {
    if (f === 'write') return [request.change]
    if (f === 'transact') return request.changes
    return [...this.keys]
      .filter(([key, {lease}]) => (f === 'deleteRange' ? key.startsWith(request.prefix) : lease === request.lease))
      .map(([key]) => deletionOf(key))
  }
}

export function commitAt(step: Step, revision: number, proof: WatchCall): void {
  Object.assign(step, {after: revision - 1, by: revision, proof})
}

export function deletionOf(key: string): KeyChange {
  return {key, value: null, bytes: 0}
}

/** Unique to a change: no value is written twice, and no key is written after its deletion. */
export function idOf({key, value, bytes}: KeyChange): string {
  return JSON.stringify([key, value, bytes])
}
