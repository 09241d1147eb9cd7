// Random faults, one at a time: the `nemesis` command, and `cluster.nemesis` in labs.

import type {ActionResult, Selector} from '../../base/contracts/action.ts'
import {type Lacks, unmetNeed} from '../../base/contracts/capabilities.ts'
import {UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {oneOf, SeededRandom} from '../../base/random.ts'
import {
  type Action,
  actionToCommand,
  definitionOf,
  FAULTS,
  type FaultName,
  faultNamed,
  hasTarget,
  parseFaults,
  whyUnsupported,
} from './catalogue.ts'
import {type Driver, type FaultOutcome, inject, runSteps, sleepUntil} from './runner.ts'

/** A random fault schedule. The same seed gives the same faults at the same times. */
export interface NemesisSpec {
  /** Those that the cluster does not support are left out. */
  faults: readonly FaultName[]
  /** Interval between faults. Each fault ends before the next begins. */
  everyMs: number
  /** Total duration. */
  forMs: number
}

export interface NemesisStep {
  atMs: number
  fault: FaultName
  action: Action
}

export interface InjectedFault {
  fault: string
  command: string
  outcome: FaultOutcome
  /** The outcome is `applied`. */
  applied: boolean
  lines: string[]
}

/** What `verify chaos` and `verify app` draw by default: the faults that every broker must survive. */
export const CHAOS_FAULTS: readonly FaultName[] = [
  'kill',
  'stop',
  'pause',
  'restart',
  'partition',
  'link',
  'clock',
  'disk',
  'crash-point',
]

/** All faults that lose no data. */
export const NEMESIS_FAULTS: readonly FaultName[] = FAULTS.flatMap(f => (f.effect === 'data-loss' ? [] : f.name))

/** In thousandths: how often the target is the leader. */
const LEADER = 333
/** In thousandths of the interval: how long a fault lasts. */
const LASTS_MIN = 300
const LASTS_MAX = 800

/** Why the nemesis cannot inject this fault; undefined if it can. */
function whyNotDrawn(fault: FaultName, lacks: Lacks): string | undefined {
  if (faultNamed(fault).effect === 'data-loss') return 'it cannot be healed, so only chronik explore injects it'
  return whyUnsupported(fault, lacks)
}

/** Those of these faults that the nemesis cannot inject, each with the reason. */
export function skippedFaults(faults: readonly FaultName[], lacks: Lacks): Record<string, string> {
  const reasons = faults.map(fault => [fault, whyNotDrawn(fault, lacks)])
  return Object.fromEntries(reasons.filter(([, reason]) => reason !== undefined))
}

/** The value of `--faults` for a suite. Whether its cluster supports them is known only when that runs. */
export function nemesisFaults(list = 'default'): FaultName[] {
  const faults = parseFaults(list, CHAOS_FAULTS)
  const [skipped] = Object.entries(skippedFaults(faults, {}))
  if (skipped) throw new UsageError(`--faults ${skipped.join(': ')}.`)
  return faults
}

/** The whole schedule. The same arguments give the same faults at the same times. */
export function drawNemesis(
  spec: NemesisSpec,
  seed: string,
  nodes: readonly NodeId[],
  lacks: Lacks,
  crashPoints: readonly string[] = [],
): NemesisStep[] {
  const supported = spec.faults.filter(fault => whyNotDrawn(fault, lacks) === undefined)
  // If none is supported, each is refused with its reason.
  const faults = supported.length > 0 ? supported : spec.faults
  const random = new SeededRandom(`${seed} nemesis`)
  // A node that is drawn now may have been removed by then.
  const namesNodes = !faults.includes('remove')
  const steps: NemesisStep[] = []
  for (let atMs = Math.round(spec.everyMs / 2); atMs < spec.forMs; atMs += spec.everyMs) {
    const {draw, hitsSeveral, name} = faultNamed(oneOf(random, faults))
    const forMs = Math.max(1, Math.round((spec.everyMs * (LASTS_MIN + random.below(LASTS_MAX - LASTS_MIN))) / 1_000))
    const node = oneOf(random, nodes)
    const one: Selector =
      random.below(1_000) < LEADER ? {role: 'leader'} : namesNodes ? {nodes: [node]} : {role: 'random'}
    const others = nodes.filter(other => other !== node)
    const drawn = draw({
      random,
      has: need => unmetNeed(lacks, [need]) === undefined,
      crashPoints,
      allowsExit: false,
      link: namesNodes ? () => ({from: node, to: oneOf(random, others)}) : undefined,
    })
    const isTimed = 'forMs' in (definitionOf(drawn)?.fields ?? {})
    const target = hasTarget(drawn) && {who: hitsSeveral ? {role: 'majority'} : one}
    const action = {...target, ...drawn, ...(isTimed && {forMs})} as Action
    steps.push({atMs, fault: name, action})
  }
  return steps
}

/** Injects the faults that the seed draws. In the end, it heals all faults and starts all nodes. */
export async function nemesis<Result extends ActionResult>(
  spec: NemesisSpec,
  {
    seed,
    nodes,
    lacks,
    crashPoints,
  }: {seed: string; nodes: readonly NodeId[]; lacks: Lacks; crashPoints?: readonly string[]},
  driver: Driver<Result>,
  onFault?: (fault: InjectedFault, atMs: number) => void,
): Promise<{faults: InjectedFault[]; skipped: Record<string, string>; healed: Result}> {
  const endMs = driver.now() + spec.forMs
  const faults: InjectedFault[] = []
  const perform = async ({action, fault}: NemesisStep): Promise<{outcome: FaultOutcome; lines?: string[]}> => {
    const reason = whyNotDrawn(fault, lacks)
    if (reason !== undefined) return {outcome: 'refused', lines: [`Not supported: ${reason}.`]}
    return inject(driver, action, Math.ceil(spec.everyMs * (1 - LASTS_MAX / 1_000)))
  }
  for await (const {step, result} of runSteps(drawNemesis(spec, seed, nodes, lacks, crashPoints), driver, perform)) {
    const {outcome, lines = []} = result
    const fault = {
      fault: step.fault,
      command: actionToCommand(step.action),
      outcome,
      applied: outcome === 'applied',
      lines,
    }
    faults.push(fault)
    onFault?.(fault, step.atMs)
  }
  await sleepUntil(endMs, driver)
  return {faults, skipped: skippedFaults(spec.faults, lacks), healed: await driver.act({do: 'heal', start: true})}
}

/** The lacks that follow from how a cluster was created. */
export function lacksOfSetup({disk, settings}: {disk?: 'lossy'; settings?: {links?: string}}): Lacks {
  return {
    ...(disk !== 'lossy' && {'power-loss': 'the cluster has plain disks (use --disk lossy)'}),
    ...(settings?.links === 'direct' && {links: 'the links are direct (--set links=direct)'}),
  }
}
