import {readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Requester} from '../../../base/contracts/action.ts'
import type {FaultKind, FaultView} from '../../../base/contracts/faults.ts'
import type {InsideRequest} from '../../../base/contracts/inside.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {Journal} from '../journal.ts'
import type {LinkHold} from '../links/links.ts'

/** How to heal a fault: plain data, persisted before the fault is injected. */
export type Undo = {release: LinkHold} | {act: Action} | {inside: InsideRequest} | {disarm: true}

export interface Fault extends FaultView {
  event: number
  undo: Undo
}

/** If the wall and monotonic clocks drift apart by more than this, the machine was suspended. */
const SLEPT_MS = 5_000
const POLL_MS = 1_000

/**
 * The active faults of a cluster, each with its requester, its `Undo` and its expiry. `faults.json` holds them from
 * before the injection until the heal is confirmed, so the faults of a supervisor that died can be found there.
 */
export class FaultList {
  readonly #path: string
  readonly #journal: Journal
  readonly #expired: (fault: Fault) => void
  readonly #changed: () => void
  readonly #faults = new Map<string, Fault>()
  readonly #timers = new Map<string, NodeJS.Timeout>()
  #clocks: {wallMs: number; monotonicMs: number} | undefined
  #looking: NodeJS.Timeout | undefined

  constructor(dir: string, journal: Journal, on: {expired(fault: Fault): void; changed(): void}) {
    this.#path = listPath(dir)
    this.#journal = journal
    this.#expired = on.expired
    this.#changed = on.changed
  }

  /** Persists a fault, which may then be injected. `undo` gets its name. */
  begin(
    o: {kind: FaultKind; what: string; nodes: NodeId[]; forMs?: number; data?: Record<string, unknown>},
    by: Requester,
    undo: (name: string) => Undo,
  ): Fault {
    const name = `f${this.#journal.number + 1}`
    const way = undo(name)
    // A kill or stop has its own event, so only the expiry is journalled here.
    const [kind, said] =
      o.kind === 'kill' || o.kind === 'stop' ? (['node', ''] as const) : (['fault', `${o.kind} `] as const)
    const event = this.#journal.add(kind, `${said}${o.what} by ${by.name} (pid ${by.pid}) [${name}]`, {
      ...of(o.nodes),
      data: {
        ...o.data,
        action: o.kind,
        fault: name,
        nodes: o.nodes,
        undo: way,
        ...(o.forMs === undefined ? {} : {forMs: o.forMs}),
      },
    })
    const fault: Fault = {
      name,
      kind: o.kind,
      what: o.what,
      nodes: o.nodes,
      by: by.name,
      sinceWallMs: event.wallMs,
      ...(o.forMs === undefined ? {} : {endsWallMs: event.wallMs + o.forMs}),
      state: kind === 'node' ? 'in force' : 'asked',
      event: event.number,
      undo: way,
    }
    this.#faults.set(name, fault)
    if (o.forMs !== undefined)
      this.#timers.set(
        name,
        setTimeout(() => this.#expired(fault), o.forMs),
      )
    this.#save()
    this.#watchClocks()
    return fault
  }

  /** Records the evidence that it works; `undefined` if there was none. */
  proven(fault: Fault, proof: string | undefined, whyNot = ''): void {
    fault.state = proof === undefined ? 'not seen' : 'in force'
    fault.proof = proof ?? whyNot
    this.#journal.add(
      'proven',
      proof === undefined ? `${fault.name} NOT confirmed: ${whyNot}` : `${fault.name} confirmed: ${proof}`,
      {...of(fault.nodes), data: {fault: fault.name, inForce: proof !== undefined}},
    )
    this.#save()
  }

  /** Removes a fault. `how`: the evidence that it has ended. */
  healed(fault: Fault, how: string): void {
    clearTimeout(this.#timers.get(fault.name))
    this.#timers.delete(fault.name)
    if (!this.#faults.delete(fault.name)) return
    this.#save()
    this.#journal.add('healed', `${fault.name} ${fault.kind} ${fault.what}: ${how}`, {
      ...of(fault.nodes),
      data: {fault: fault.name},
    })
  }

  /** Removes a node from faults that no longer affect it. A fault ends with its last node. */
  over(kinds: readonly FaultKind[], node: NodeId, how: string): void {
    for (const fault of this.all()) {
      if (!kinds.includes(fault.kind) || !fault.nodes.includes(node)) continue
      const left = fault.nodes.filter(n => n !== node)
      if (left.length === 0) this.healed(fault, how)
      else {
        fault.nodes = left
        this.#save()
      }
    }
  }

  all(): Fault[] {
    return [...this.#faults.values()]
  }

  named(name: string): Fault | undefined {
    return this.#faults.get(name)
  }

  /** Removes all faults, at shutdown. */
  end(how: string): void {
    for (const fault of this.all()) this.healed(fault, how)
    clearInterval(this.#looking)
  }

  #save(): void {
    this.#changed()
    try {
      if (this.#faults.size === 0) rmSync(this.#path, {force: true})
      else {
        writeFileSync(`${this.#path}.tmp`, `${JSON.stringify(this.all())}\n`, {mode: 0o600})
        renameSync(`${this.#path}.tmp`, this.#path)
      }
    } catch {
      // A full disk: the journal has it, and every fault ends with this process.
    }
  }

  /**
   * Timers do not run while the machine is suspended. So while a fault has an expiry, the clocks are compared, and
   * faults that have expired by the wall clock are healed.
   */
  #watchClocks(): void {
    this.#clocks = {wallMs: Date.now(), monotonicMs: performance.now()}
    this.#looking ??= setInterval(() => this.look(Date.now(), performance.now()), POLL_MS).unref()
  }

  look(wallMs: number, monotonicMs: number): void {
    const before = this.#clocks
    this.#clocks = {wallMs, monotonicMs}
    if (!before) return
    const sleptMs = wallMs - before.wallMs - (monotonicMs - before.monotonicMs)
    if (sleptMs <= SLEPT_MS) return
    const due = this.all().filter(f => f.endsWallMs !== undefined && f.endsWallMs <= wallMs)
    const healed = due.length === 0 ? '' : ` ${due.map(f => f.name).join(' ')} expired meanwhile.`
    this.#journal.add(
      'slept',
      `The machine was suspended for ${Math.round(sleptMs / 1_000)} s.${healed} Timings across the gap are invalid.`,
      {data: {sleptMs}},
    )
    for (const fault of due) this.#expired(fault)
  }
}

const of = (nodes: readonly NodeId[]): {node?: NodeId} => (nodes.length === 1 ? {node: nodes[0]} : {})

const listPath = (dir: string): string => join(dir, 'faults.json')

/** The faults that a dead supervisor has left. */
export function leftFaults(dir: string): FaultView[] {
  try {
    const list = JSON.parse(readFileSync(listPath(dir), 'utf8')) as FaultView[]
    return Array.isArray(list) ? list.filter(f => typeof f?.name === 'string' && typeof f.what === 'string') : []
  } catch {
    return []
  }
}

/** The caller holds the lock. These faults ended with the supervisor's relays and nodes. */
export function forgetLeftFaults(dir: string): void {
  rmSync(listPath(dir), {force: true})
}
