// Faults at the file operations of an external broker, as rules for its write tracking (native/control.h).
import {constants} from 'node:os'
import {causesErrors, type DiskFaults} from '../../../base/contracts/inside.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {type FaultRule, IO_URING_REFUSED, RULES_MAX, TraceControl} from '../../../disk/tracer/control.ts'
import {type FileOperation, monotonicMs} from '../../../disk/tracer/records.ts'
import {describeOperation} from '../../../disk/tracer/sites.ts'
import {type FilePoint, parseFilePattern} from '../../faults/file-point.ts'

/** The last slot belongs to `verify crash-points`. */
const SLOTS = Array.from({length: RULES_MAX - 1}, (_, slot) => slot)
const KILL_POLL_MS = 5
/** An exit this soon after an injected error counts as the broker's response to it. */
const EXIT_AFTER_ERROR_MS = 30_000
const VALUE_MAX = 2 ** 32 - 1
const KINDS = {read: ['read'], write: ['write'], sync: ['fsync', 'fdatasync', 'msync']} as const

/** The rules of one fault. After `disarm`, it keeps its last status. */
export interface ArmedRules {
  /** How many operations it has affected, and the first of them. */
  status(): {fired: number; first?: FileOperation}
  disarm(): void
}

/** The rules of one node. They end with its process. */
export class FileRules {
  readonly #control: TraceControl
  readonly #interrupt: () => void
  readonly #armed = new Map<number, ArmedRules>()
  #hasInjectedErrors = false
  #killsBefore = 0

  /** `side`: the directory of the node's undo journal. `interrupt` makes each thread stop once for its tracer. */
  constructor(side: string, interrupt: () => void) {
    this.#control = new TraceControl(side)
    this.#interrupt = interrupt
  }

  /** Before a start: removes the rules that a killed supervisor has left. */
  reset(): void {
    this.disarmAll()
    for (const slot of SLOTS) this.#control.setRule(slot, undefined)
    this.#hasInjectedErrors = false
    this.#killsBefore = this.#control.kills
  }

  disarmAll(): void {
    for (const armed of this.#armed.values()) armed.disarm()
  }

  injectDisk(faults: DiskFaults): ArmedRules {
    this.#hasInjectedErrors ||= causesErrors(faults)
    const armed = this.#arm(diskRules(faults))
    // The tracer intercepts the reads of a thread only from its next stop on.
    if (faults.eio?.on === 'read') this.#interrupt()
    return armed
  }

  /** `killed`: as for `onKill`. */
  armPoint({when, nth, ...match}: FilePoint, killed: () => void): ArmedRules {
    const armed = this.#arm([{...match, action: `kill-${when}`, skip: nth - 1, times: 1}], () => cancel())
    const cancel = this.onKill(killed)
    return armed
  }

  /** Whether a rule in any slot has killed a process of the current incarnation. */
  get hasKilled(): boolean {
    return this.#control.kills > this.#killsBefore
  }

  /** A rule kills only the calling process. `killed` is called then, to end the others. The result cancels that. */
  onKill(killed: () => void): () => void {
    const polling = setInterval(() => {
      if (!this.hasKilled) return
      clearInterval(polling)
      killed()
    }, KILL_POLL_MS).unref()
    return () => clearInterval(polling)
  }

  /** The call that the write tracking has refused, as a clause. */
  get refusal(): string | undefined {
    return this.#control.hasRefusedIoUring ? IO_URING_REFUSED : undefined
  }

  markPowerLoss(): void {
    this.#control.mark('power-loss')
  }

  /** The last injected error of the current incarnation, if it is recent. */
  recentError(): string | undefined {
    if (!this.#hasInjectedErrors) return undefined
    const last = this.#control.readAll().findLast(({kind, isInjected}) => isInjected || kind === 'start')
    const isRecent = last?.isInjected && monotonicMs() - last.endedMs < EXIT_AFTER_ERROR_MS
    return isRecent ? describeOperation(last) : undefined
  }

  #arm(rules: readonly FaultRule[], disarmed?: () => void): ArmedRules {
    const control = this.#control
    const slots = SLOTS.filter(slot => !this.#armed.has(slot)).slice(0, rules.length)
    if (slots.length < rules.length) {
      const message = `A node can have at most ${SLOTS.length} disk faults and crash points at a time.`
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message, {next: 'chronik heal'})
    }
    let last: ReturnType<ArmedRules['status']> | undefined
    const armed: ArmedRules = {
      status: () =>
        last ?? {
          fired: slots.reduce((sum, slot) => sum + control.fired(slot), 0),
          first: slots.map(slot => control.firstHit(slot)).find(Boolean),
        },
      disarm: () => {
        if (last) return
        for (const slot of slots) {
          if (control.exists) control.setRule(slot, undefined)
          this.#armed.delete(slot)
        }
        last = armed.status()
        disarmed?.()
      },
    }
    for (const [i, slot] of slots.entries()) {
      control.setRule(slot, rules[i])
      this.#armed.set(slot, armed)
    }
    return armed
  }
}

/** Throws for an invalid file pattern. */
export function diskRules(faults: DiskFaults): FaultRule[] {
  const {eio, file, hold, holdsSyncs, roomBytes, syncDelayMs, writeDelayMs} = faults
  const rules: FaultRule[] = []
  if (eio) rules.push({action: 'fail', kinds: KINDS[eio.on], value: constants.errno.EIO, times: eio.times})
  if (roomBytes !== undefined)
    rules.push({action: 'limit', kinds: ['write', 'allocate', 'mkdir'], value: Math.min(roomBytes, VALUE_MAX)})
  if (syncDelayMs !== undefined) rules.push({action: 'delay', kinds: KINDS.sync, value: syncDelayMs})
  if (writeDelayMs !== undefined) rules.push({action: 'delay', kinds: KINDS.write, value: writeDelayMs})
  if (hold) rules.push({action: 'hold', kinds: KINDS[hold], times: 1})
  if (holdsSyncs) rules.push({action: 'hold', kinds: [...KINDS.sync, 'sync', 'write'], isPersisting: true})
  const pattern = file === undefined ? undefined : parseFilePattern(file)
  return rules.map(rule => ({...rule, pattern}))
}
