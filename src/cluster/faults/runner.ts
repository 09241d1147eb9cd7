// Runs the steps of a schedule, whether `nemesis`, `explore` or rapid faults have drawn them.

import {type ActionResult, faultNames, hadEffect, type NodeOutcome} from '../../base/contracts/action.ts'
import {messageOf} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Action} from './catalogue.ts'

/** `refused`: the supervisor returned an error, or the step has no target. */
export type FaultOutcome = NodeOutcome | 'refused'

export interface Injection {
  outcome: FaultOutcome
  nodes: NodeId[]
  /** The names of the faults that it began. */
  faults?: string[]
  /** What happened, for people. */
  lines?: string[]
}

/** What a schedule runs on. */
export interface Driver<Result extends ActionResult = ActionResult> {
  act(action: Action): Promise<Result>
  now(): number
  /** Returns early when `signal` is aborted. */
  sleep(ms: number): Promise<void>
  signal: AbortSignal
}

/** These errors end the schedule. Any other error of chronik refuses only its step. */
const FATAL: ReadonlySet<string> = new Set([
  'CHRONIK_LAB',
  'CHRONIK_PROTOCOL',
  'CHRONIK_SUPERVISOR_GONE',
  'CHRONIK_SUPERVISOR_SILENT',
])
const OUTCOME_OF_ERROR: Readonly<Record<string, FaultOutcome>> = {
  CHRONIK_NOT_REACHED: 'unchanged',
  CHRONIK_TIMEOUT: 'unconfirmed',
}

/**
 * Calls `perform` for one step after another, but not before its `atMs` from the start, and yields the results. An
 * abort skips the remaining steps.
 */
export async function* runSteps<Step extends object, Result>(
  steps: Iterable<Step & {atMs?: number}> | AsyncIterable<Step & {atMs?: number}>,
  driver: Driver,
  perform: (step: Step, index: number) => Promise<Result>,
): AsyncGenerator<{step: Step; index: number; result: Result}> {
  const startMs = driver.now()
  let index = 0
  for await (const step of steps) {
    await sleepUntil(startMs + (step.atMs ?? 0), driver)
    if (driver.signal.aborted) return
    yield {step, index, result: await perform(step, index)}
    index++
  }
}

export async function sleepUntil(untilMs: number, driver: Driver): Promise<void> {
  while (!driver.signal.aborted && driver.now() < untilMs) await driver.sleep(Math.ceil(untilMs - driver.now()))
}

/** Performs an action. A kill does not wait for the election: the timing of the next step decides that. */
export function inject(driver: Driver, action: Action, crashWithinMs: number): Promise<Injection> {
  const sent =
    action.do === 'kill'
      ? {...(action.at && {waitMs: crashWithinMs}), ...action, timeoutMs: action.timeoutMs ?? 0}
      : action
  return orRefused(async () => {
    const result = await driver.act(sent)
    const nodes = [...new Set(result.did.map(effect => effect.node))]
    return {outcome: outcomeOf(action, result), nodes, faults: faultNames(result), lines: result.lines}
  })
}

/** Turns the errors that refuse a single step into its outcome. */
export async function orRefused(run: () => Promise<Injection>): Promise<Injection> {
  try {
    return await run()
  } catch (error) {
    const {code} = error as {code?: string}
    if (!code?.startsWith('CHRONIK_') || FATAL.has(code)) throw error
    return {outcome: OUTCOME_OF_ERROR[code] ?? 'refused', nodes: [], lines: [messageOf(error)]}
  }
}

/** One outcome for all nodes of an action. */
export function outcomeOf(action: Action, {did}: Pick<ActionResult, 'did'>): NodeOutcome {
  if (did.some(effect => effect.outcome === 'unconfirmed')) return 'unconfirmed'
  // A node that is already down can still lose its unsynced data.
  const changesAll = action.do === 'kill' && action.powerLoss === true
  return action.do === 'mark' || did.some(effect => changesAll || hadEffect(effect)) ? 'applied' : 'unchanged'
}
