// Compares what `wal verify` predicts for damaged directories with what the broker does, or once did.

import {cpSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect} from 'vitest'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import {type Diagnosis, diagnose} from '../../src/cli/wal/diagnosis.ts'
import {exitOfDiagnoses} from '../../src/cli/wal/verdicts.ts'
import {filesOf} from '../../src/cli/wal/verify.ts'
import {applyDamage, type CaseOptions, type DamageCase, type Directories, damageCases, nameOf} from './damage-cases.ts'
import {inspectionOf} from './inspection.ts'
import {tempDir} from './temp-dir.ts'

export interface Outcome {
  started: boolean
  /** It started, but without data that it has when it starts on the intact directory. */
  lostData?: boolean
  /** A line of its output, or what it lost. */
  note?: string
}

export interface Trial extends DamageCase, Outcome {
  /** After a start with a loss, `wal verify` exits 0. */
  passesAfterStart?: boolean
}

interface Predicted {
  willStart: boolean | null
  /** `wal verify --strict` exits 0. */
  isClean: boolean
  /** It exits 0 without `--strict`. */
  passes: boolean
  hasWarning: boolean
  /** The damaged file is listed as NOT CHECKED. */
  isUnchecked: boolean
  hasNextStep: boolean
}

/** The names of the cases, by what is remarkable about them. */
export interface Tally {
  cases: number
  refused: number
  lostData: number
  /** Predicted to start, but did not. */
  wrongStarts: string[]
  /** Predicted not to start, but did. */
  wrongRefusals: string[]
  undecided: string[]
  /** The broker lost data, but the verdict is clean. */
  missedLosses: string[]
  /** The same, in a file that is listed as not checked. */
  uncheckedLosses: string[]
  /** The broker lost data, but it exits 0 beside a warning. */
  warnedLosses: string[]
  /** The broker lost data, and it exits 0 on the files that this start has left. */
  forgottenLosses: string[]
  /** A refusal without a next step. */
  withoutStep: string[]
}

/**
 * Starts the broker on each damaged copy. `CHRONIK_DAMAGE_SEED` and `CHRONIK_DAMAGE_CASES` change the cases. With
 * `CHRONIK_DAMAGE_RECORD`, that folder gets `intact`, `older` and `trials.json`, for `recordedTrials`.
 */
export async function runTrials(
  dirs: Directories,
  start: (dir: string) => Promise<Outcome>,
  options: Partial<CaseOptions> = {},
): Promise<Trial[]> {
  const {CHRONIK_DAMAGE_SEED: seed, CHRONIK_DAMAGE_CASES: count, CHRONIK_DAMAGE_RECORD: record} = process.env
  const chosen = {...options, seed: seed ?? options.seed ?? 1, count: Number(count ?? options.count ?? 200)}
  if (record) {
    mkdirSync(record, {recursive: true})
    for (const name of ['intact', 'older'] as const) cpSync(dirs[name], join(record, name), {recursive: true})
  }
  const trials: Trial[] = []
  for (const one of damageCases(dirs, chosen)) {
    const trial = await onDamagedCopy(dirs, one, async (dir): Promise<Trial> => {
      const outcome = await start(dir)
      return {...one, ...outcome, ...(outcome.lostData && {passesAfterStart: (await predict(dir, one)).passes})}
    })
    trials.push(trial)
    if (record) writeFileSync(join(record, 'trials.json'), `[\n${trials.map(t => JSON.stringify(t)).join(',\n')}\n]\n`)
  }
  return trials
}

export function recordedTrials(record: string): [Directories, Trial[]] {
  const dirs = {intact: join(record, 'intact'), older: join(record, 'older')}
  return [dirs, JSON.parse(readFileSync(join(record, 'trials.json'), 'utf8'))]
}

/** Needs no broker. */
export async function tally(dirs: Directories, trials: readonly Trial[]): Promise<Tally> {
  const all: Array<Trial & Predicted> = []
  for (const trial of trials) all.push({...trial, ...(await onDamagedCopy(dirs, trial, dir => predict(dir, trial)))})
  const named = (is: (one: Trial & Predicted) => boolean | undefined): string[] =>
    all.filter(is).map(one => [nameOf(one), one.note].filter(Boolean).join(': '))
  return {
    cases: all.length,
    refused: named(one => !one.started).length,
    lostData: named(one => one.lostData).length,
    wrongStarts: named(one => !one.started && (one.willStart ?? one.isClean)),
    wrongRefusals: named(one => one.started && one.willStart === false),
    undecided: named(one => one.willStart === null),
    missedLosses: named(one => one.lostData && one.isClean && !one.isUnchecked),
    uncheckedLosses: named(one => one.lostData && one.isClean && one.isUnchecked),
    warnedLosses: named(one => one.lostData && one.passes && one.hasWarning),
    forgottenLosses: named(one => one.passesAfterStart),
    withoutStep: named(one => one.willStart === false && !one.hasNextStep),
  }
}

/** An empty state is also that of a new NATS consumer. Its loss only makes NATS deliver messages again. */
const ONLY_REDELIVERS = /\/o\.dat/

/**
 * `mayMissLoss`: the cases in which the files cannot show the loss, such as an older copy of the only log.
 * `leavesEvidence`: those in which they still show it after a start.
 */
export function expectAgreement(found: Tally, mayMissLoss?: RegExp, leavesEvidence?: RegExp): void {
  expect.soft(found.warnedLosses.filter(name => !ONLY_REDELIVERS.test(name))).toEqual([])
  expect.soft(found.forgottenLosses.filter(name => leavesEvidence?.test(name))).toEqual([])
  expect.soft(found.wrongStarts).toEqual([])
  expect.soft(found.withoutStep).toEqual([])
  expect.soft(found.missedLosses.filter(name => !mayMissLoss?.test(name))).toEqual([])
  for (const names of [found.wrongRefusals, found.undecided])
    expect.soft(names.length, names.join('\n')).toBeLessThanOrEqual(found.cases * 0.05)
}

/** One line of counts. */
export function tallyText(found: Tally): string {
  return Object.entries(found)
    .map(([name, value]) => `${name} ${Array.isArray(value) ? value.length : value}`)
    .join(', ')
}

async function predict(path: string, {file}: DamageCase): Promise<Predicted> {
  try {
    const files = await filesOf(await inspectionOf([path]))
    const nodes = [...diagnose(files).values()]
    const answers = nodes.map(node => node.prediction?.willStart ?? null)
    const isDamaged = (json: {file?: string}): boolean => json.file === join(path, file)
    return {
      willStart: answers.includes(false) ? false : answers.includes(null) ? null : true,
      // Unchecked files are there without the damage too, so they do not report it.
      isClean: exitOfDiagnoses(nodes.map(withoutUnchecked), true) === EXIT.ok,
      passes: exitOfDiagnoses(nodes, false) === EXIT.ok,
      hasWarning: files.some(({verdict}) => verdict === 'WARNING'),
      isUnchecked: files.some(({verdict, json}) => verdict === 'NOT CHECKED' && isDamaged(json)),
      hasNextStep: nodes.some(node => node.steps.length > 0),
    }
  } catch (error) {
    if (!(error instanceof ChronikError)) throw error
    return {willStart: null, isClean: false, passes: false, hasWarning: false, isUnchecked: false, hasNextStep: false}
  }
}

function withoutUnchecked(node: Diagnosis): Diagnosis {
  return {...node, files: node.files.filter(file => file.verdict !== 'NOT CHECKED')}
}

async function onDamagedCopy<T>(dirs: Directories, one: DamageCase, use: (dir: string) => Promise<T>): Promise<T> {
  const dir = tempDir()
  try {
    cpSync(dirs.intact, dir, {recursive: true})
    applyDamage(dir, dirs.older, one)
    return await use(dir)
  } finally {
    rmSync(dir, {recursive: true, force: true})
  }
}
