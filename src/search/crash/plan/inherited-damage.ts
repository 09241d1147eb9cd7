// A recovery may keep a record that a first fault has damaged, and acknowledge further writes behind the damage. That
// bug shows only at the next crash. A clean close could repair the file, so the second crash directly follows the
// recovery's last acknowledgement.

import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import {grows, isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {lostSteps} from '../trace/state-losses.ts'
import {type CrashState, cutOf, endOf, killAt, type Timeline} from '../trace/timeline.ts'
import {everythingLost} from './crashes.ts'
import type {PlanOptions, TaskGroup} from './task.ts'

interface Damage {
  step: Step
  /** A key that is equal for the states that have the same kind of damage. */
  form: string
}

/**
 * The program has ended after a failed fsync, and is started again. The program reads the failed pages from the cache,
 * although those pages will never reach the disk. So the second crash is a power loss.
 */
export function afterFailedFsync(recovery: Timeline, options: PlanOptions): TaskGroup[] {
  const damage = recovery.origin && failedPagesIn(recovery.origin)
  if (!damage || options.powerLoss !== 'all-nodes') return []
  return [groupOf(recovery, damage, 'power-loss', options)]
}

/**
 * The second crash is a kill. It is left out if the recovery changes no file after its last acknowledgement, because
 * the ordinary check has then seen the same disk.
 */
export function afterIncompleteWrite(recovery: Timeline, options: PlanOptions): TaskGroup[] {
  const damage = recovery.origin && incompleteWriteIn(recovery.origin)
  if (!damage) return []
  const {node, atMs} = lastAcknowledgementOf(recovery)
  const changesLater = recovery.ownSteps(node).some(step => isChange(step) && step.operation.endedMs > atMs)
  return changesLater ? [groupOf(recovery, damage, 'kill', options)] : []
}

/** Returns a key that is equal for recoveries which get the same crashes from this module. */
export function inheritedDamageOf(recovery: Timeline): string {
  const {origin} = recovery
  if (!origin) return ''
  const {node, atMs} = lastAcknowledgementOf(recovery)
  const later = recovery.disk(node).steps.length - recovery.disk(node).cutAt(atMs)
  return [failedPagesIn(origin)?.form, incompleteWriteIn(origin)?.form, later].join('|')
}

/**
 * A kill between a failed fsync and its handling would leave the same pages in the cache. No program can prevent that
 * kill, and it is too unlikely to count, so such a state gets no second crash.
 */
export function interruptsHandlingOfFsync(state: CrashState): boolean {
  const {timeline, node} = state
  const hasLaterChanges = timeline.disk(node).steps.slice(cutOf(state, node)).some(isChange)
  return timeline.injected !== undefined && hasLaterChanges && failedPagesIn(state) !== undefined
}

function groupOf(recovery: Timeline, damage: Damage, fault: 'kill' | 'power-loss', options: PlanOptions): TaskGroup {
  const kind = 'inherited damage'
  const kill = lastAcknowledgementOf(recovery)
  const action = () => (fault === 'kill' ? {kill} : everythingLost(kill, options))
  const required = [{key: [kind, fault, damage.form].join('|'), action}]
  return {kind, site: siteOf(damage.step.operation), fault, timeline: recovery, required, needsCluster: true}
}

/**
 * Returns the kill at the recovery's last acknowledgement. The trace of a reused adapter has no times of
 * acknowledgements, so the beginning of its closing phase is used. The check of a command acknowledges nothing, so its
 * end is used.
 */
function lastAcknowledgementOf(recovery: Timeline): CrashState {
  const {origin} = recovery
  const end = endOf(recovery, origin?.node)
  const last = recovery.acknowledgements().findLast(({atMs}) => atMs > (origin?.atMs ?? 0) && atMs <= end.atMs)
  const atMs = recovery.phases.find(({isClosing}) => isClosing)?.fromMs ?? last?.atMs
  return atMs === undefined ? end : killAt(recovery, end.node, atMs)
}

/**
 * The next append writes the last page again. So the kind of damage depends on whether earlier pages have failed too.
 */
function failedPagesIn(state: CrashState): Damage | undefined {
  const {timeline, node, losses} = state
  const failed = losses.has(node) ? [] : timeline.disk(node).failedWritesAt(cutOf(state, node))
  if (failed.length === 0) return undefined
  const pageOf = (offset: number): number => Math.floor(offset / PAGE_BYTES)
  const fillsPage = failed.some(({operation: {at, length}}) => pageOf(at + length) > pageOf(at))
  return {step: failed[0], form: formOf(state, failed[0], ['failed fsync', fillsPage])}
}

/**
 * Finds an incomplete write: a power loss has torn it, a full disk has cut it short, or a kill has prevented the next
 * write.
 */
function incompleteWriteIn(state: CrashState): Damage | undefined {
  const {timeline, node, losses} = state
  const torn = lostSteps(state).find(({step, isTorn}) => isTorn && isWrite(step))
  const remainder = torn && losses.get(torn.node)?.get(torn.step)
  if (torn && remainder) {
    const {from, to, gap, keepsSize} = remainder
    const shape = [from === to, from > torn.step.operation.at, gap !== undefined, keepsSize && grows(torn.step)]
    return {step: torn.step, form: formOf(state, torn.step, ['torn', ...shape])}
  }
  const {steps} = timeline.disk(node)
  const cut = cutOf(state, node)
  const last = steps.slice(0, cut).findLast(isChange)
  if (!last || !isWrite(last) || losses.has(node)) return undefined
  if (last.operation.isInjected) return {step: last, form: formOf(state, last, ['short'])}
  const next = steps.at(last.index + 1)
  const isContinued = next && isWrite(next) && next.inode === last.inode && last.index + 1 === cut
  return isContinued ? {step: last, form: formOf(state, last, ['interrupted'])} : undefined
}

/** The first write to a file is often its header, which a recovery handles in another way than a record. */
function formOf({timeline, atMs}: CrashState, step: Step, details: unknown[]): string {
  const hasRecords = timeline.acknowledgements().some(one => one.atMs <= atMs)
  return [step.site, step.operation.at > 0, hasRecords, ...details].join(' ')
}
