import type {Requester} from '../../../base/contracts/action.ts'
import type {ActionOutcome, Fact} from '../../../base/contracts/fact.ts'
import type {DiskFaults, InsideRequest} from '../../../base/contracts/inside.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {formatCount, formatDuration} from '../../../base/units.ts'
import {describeOperation} from '../../../disk/tracer/sites.ts'
import type {Action} from '../../faults/catalogue.ts'
import {type NodeHandle, notRunning} from '../processes/node-handle.ts'
import {type ArmedRules, diskRules} from './file-rules.ts'
import type {Fault, FaultList} from './list.ts'

/** The tolerance between two readings of the wall clock on one machine. */
const CLOCK_MS = 1_000
/** How long an action waits for a file operation that confirms its fault. */
const FIRST_HIT = {withinMs: 1_000, everyMs: 10}
const REFRESH_MS = 100

type Evidence = {seen: string} | {missing: string}

/**
 * Clock and disk faults of running nodes. They end with the node's process. A node applies and measures them
 * itself, unless its file operations are traced. Those that a fault affects then confirm it.
 */
export class InsideFaults {
  readonly #faults: FaultList
  readonly #node: (id: NodeId) => NodeHandle
  /** Faults whose heal request is in flight. */
  readonly #ending = new Set<Fault>()
  readonly #armed = new Map<Fault, ArmedRules>()
  #refreshing: NodeJS.Timeout | undefined

  constructor(faults: FaultList, node: (id: NodeId) => NodeHandle) {
    this.#faults = faults
    this.#node = node
  }

  async begin(
    who: readonly NodeHandle[],
    action: Extract<Action, {do: 'clock' | 'disk'}>,
    by: Requester,
  ): Promise<ActionOutcome> {
    const request: InsideRequest =
      action.do === 'clock'
        ? {call: 'clock', byMs: action.byMs, rate: action.rate}
        : {call: 'disk', trouble: action.trouble}
    const what = request.call === 'clock' ? describeClock(request) : describeDisk(request.trouble)
    if (request.call === 'disk') requireSupport(request.trouble, who)
    const done: ActionOutcome = {did: [], facts: []}
    const holdsSyncs = request.call === 'disk' && request.trouble.holdsSyncs === true
    // In parallel, because confirming a slow disk takes as long as its delay.
    const begun = who.map(n => {
      const {node} = n.config
      const fault = this.#faults.begin(
        {kind: action.do, what: `n${node} ${what}`, nodes: [node], forMs: action.forMs},
        by,
        () => ({inside: request}),
      )
      // Confirmed per node, so that one node's refusal leaves no other fault unconfirmed.
      const confirming = this.#apply(n, fault, request, {awaitsHit: !holdsSyncs}).catch((error: unknown) => {
        this.#faults.healed(fault, 'the node did not apply it')
        throw error
      })
      return {node, fault, confirming}
    })
    const reported = await Promise.allSettled(begun.map(b => b.confirming))
    const evidence = reported.map(result => {
      if (result.status === 'rejected') throw result.reason
      return result.value
    })
    const afterMs = holdsSyncs ? await this.#awaitHeldSync(begun.map(({fault}) => fault)) : undefined
    for (const [i, {node, fault}] of begun.entries()) {
      const seen = holdsSyncs && fault.state === 'in force' ? {seen: fault.proof ?? ''} : evidence[i]
      done.did.push({
        node,
        outcome: 'missing' in seen ? 'unconfirmed' : 'applied',
        effect: action.do === 'clock' ? 'clock moved' : `disk ${what}`,
        event: fault.event,
        ...(afterMs === undefined ? {} : {afterMs}),
        ...('missing' in seen ? {note: 'not confirmed'} : {}),
      })
      done.facts.push(
        {fact: 'fault', name: fault.name, kind: fault.kind, what: fault.what, forMs: action.forMs},
        'seen' in seen ? {fact: 'proof', seen: seen.seen} : {fact: 'no proof', seen: seen.missing},
      )
    }
    return done
  }

  /**
   * Waits until one of these armed faults has held an fsync, and returns how long that took. The other nodes may never
   * get to theirs, as when a leader syncs its log before it sends the entries.
   */
  async #awaitHeldSync(faults: readonly Fault[]): Promise<number> {
    const armedMs = performance.now()
    const hasHeld = async (fault: Fault): Promise<boolean> => {
      const [node] = fault.nodes
      const isSimulated = !this.#armed.has(fault) && this.#node(node).running
      const found = isSimulated && fault.state !== 'in force' ? await this.#report(node, 'disk') : undefined
      if (found && 'seen' in found) this.#faults.proven(fault, found.seen)
      return fault.state === 'in force'
    }
    await timeoutClock.until(async () => {
      this.refresh()
      return (await Promise.all(faults.map(hasHeld))).includes(true)
    }, FIRST_HIT)
    return performance.now() - armedMs
  }

  async #apply(n: NodeHandle, fault: Fault, request: InsideRequest, o: {awaitsHit: boolean}): Promise<Evidence> {
    if (request.call !== 'disk' || !n.fileRules) {
      const seen = await this.#report(n.config.node, request.call)
      this.#faults.proven(fault, 'seen' in seen ? seen.seen : undefined, 'missing' in seen ? seen.missing : '')
      return seen
    }
    if (!n.running) throw notRunning(n)
    const rules = n.fileRules.injectDisk(request.trouble)
    this.#armed.set(fault, rules)
    this.#refreshing ??= setInterval(() => this.refresh(), REFRESH_MS).unref()
    if (o.awaitsHit) await timeoutClock.until(() => rules.status().fired > 0 || !n.running, FIRST_HIT)
    this.refresh()
    if (fault.proof) return {seen: fault.proof}
    const missing = n.running ? 'armed, but no file operation has matched yet' : 'its process exited'
    this.#faults.proven(fault, undefined, missing)
    return {missing}
  }

  /** Updates how often the faults of traced nodes have fired, and confirms each the first time. */
  refresh(): void {
    for (const [fault, rules] of this.#armed) {
      const {fired, first} = rules.status()
      fault.fired = fired
      if (!this.#faults.named(fault.name)) this.#armed.delete(fault)
      else if (fired > 0 && fault.state !== 'in force')
        this.#faults.proven(fault, `it hit ${first ? describeOperation(first) : 'a file operation'}`)
    }
    if (this.#armed.size > 0) return
    clearInterval(this.#refreshing)
    this.#refreshing = undefined
  }

  async heal(fault: Fault, call: InsideRequest['call']): Promise<Fact> {
    const [node] = fault.nodes
    const rules = this.#armed.get(fault)
    if (rules) {
      rules.disarm()
      this.refresh()
      const how = `it affected ${formatCount(rules.status().fired)} of n${node}'s file operations`
      this.#faults.healed(fault, how)
      return {fact: 'healed', name: fault.name, how}
    }
    if (!this.#node(node).running) {
      this.#faults.healed(fault, 'its process exited')
      return {fact: 'healed', name: fault.name, how: `n${node} is not running`}
    }
    this.#ending.add(fault)
    try {
      const seen = await this.#report(node, call)
      const how = 'seen' in seen ? seen.seen : `requested, but ${seen.missing}`
      this.#faults.healed(fault, how)
      return {fact: 'healed', name: fault.name, how}
    } finally {
      this.#ending.delete(fault)
    }
  }

  /** Sends a node all its faults of this kind, and checks its measurement. */
  async #report(node: NodeId, call: InsideRequest['call']): Promise<Evidence> {
    const requests = this.#faults
      .all()
      .filter(f => !this.#ending.has(f))
      .flatMap(f =>
        f.nodes.includes(node) && 'inside' in f.undo && f.undo.inside.call === call ? [f.undo.inside] : [],
      )
    const n = this.#node(node)
    if (call === 'clock') {
      const clocks = requests.filter(request => request.call === 'clock')
      const byMs = clocks.reduce((sum, o) => sum + o.byMs, 0)
      const rate = clocks.findLast(o => o.rate !== undefined)?.rate ?? 1
      const {wallMs} = await n.inject({call: 'clock', byMs, rate})
      const reads = `n${node} reads ${new Date(wallMs).toISOString()}`
      if (Math.abs(wallMs - Date.now() - byMs) >= CLOCK_MS) return {missing: reads}
      const offset =
        byMs === 0 ? 'the same as this machine' : `${moved(byMs)}${byMs > 0 ? ' of' : ''} this machine's clock`
      return {seen: `${reads}, ${offset}${rate === 1 ? '' : `, and runs at ${rate} times its speed`}`}
    }
    const trouble: DiskFaults = Object.assign({}, ...requests.map(o => (o.call === 'disk' ? o.trouble : {})))
    const {freeBytes, heldSyncs, syncMs} = await n.inject({call: 'disk', trouble})
    if (trouble.roomBytes !== undefined && freeBytes > trouble.roomBytes)
      return {missing: `n${node} has ${freeBytes} bytes free`}
    if (trouble.holdsSyncs) return heldSyncs ? {seen: 'an fsync is held'} : {missing: 'no fsync has been held yet'}
    if (trouble.syncDelayMs !== undefined && (syncMs ?? 0) + 1 < trouble.syncDelayMs)
      return {missing: `an fsync took ${Math.round(syncMs ?? 0)} ms`}
    return {
      seen: [
        trouble.roomBytes === undefined ? '' : `${freeBytes} bytes free`,
        syncMs === undefined ? '' : `an fsync took ${Math.round(syncMs)} ms`,
        trouble.eio ? `the next ${trouble.eio.on} fails with EIO` : '',
        Object.keys(trouble).length === 0 ? `n${node}'s disk is back to normal` : '',
      ]
        .filter(Boolean)
        .join(', '),
    }
  }
}

function describeClock({byMs, rate}: {byMs: number; rate?: number}): string {
  const jump = `wall clock ${moved(byMs)}`
  if (rate === undefined) return jump
  return `${byMs === 0 ? '' : `${jump}, `}clocks at ${rate} times their speed`
}

function moved(byMs: number): string {
  return `${formatDuration(Math.abs(byMs))} ${byMs < 0 ? 'behind' : 'ahead'}`
}

function requireSupport(faults: DiskFaults, who: readonly NodeHandle[]): void {
  if (who.every(n => n.fileRules)) return void diskRules(faults)
  if ((faults.file ?? faults.hold ?? faults.writeDelayMs) === undefined) return
  const message = 'Not supported: a simulated disk has no file patterns, single held calls or delayed writes.'
  throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message)
}

function describeDisk(faults: DiskFaults): string {
  const {eio, file, hold, holdsSyncs, roomBytes, syncDelayMs, writeDelayMs} = faults
  return [
    roomBytes === undefined ? '' : 'full',
    eio
      ? `EIO on ${eio.on}${eio.times === undefined ? '' : `, ${eio.times === 1 ? 'once' : `${eio.times} times`}`}`
      : '',
    syncDelayMs === undefined ? '' : `fsync delayed by ${syncDelayMs} ms`,
    writeDelayMs === undefined ? '' : `write delayed by ${writeDelayMs} ms`,
    hold ? `one ${hold === 'sync' ? 'fsync' : hold} held` : '',
    holdsSyncs ? 'every fsync held' : '',
    file === undefined ? '' : `only ${file}`,
  ]
    .filter(Boolean)
    .join(', ')
}
