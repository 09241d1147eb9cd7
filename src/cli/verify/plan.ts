// Turns the command line of `verify` into a list of runs, and the command line of `crash` into a single run.

import {resolve} from 'node:path'
import type {EngineOptions} from '../../base/contracts/engine.ts'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {RUN_TEST} from '../../base/finding/folder.ts'
import {oneLine} from '../../base/one-line.ts'
import {chooseEngine, DEFAULT_ENGINE, engineWord, releaseOf} from '../../engines/index.ts'
import {plannedSize} from '../../engines/layout.ts'
import {isOlder} from '../../engines/releases.ts'
import type {EngineChoice} from '../../engines/settings.ts'
import {parseIncidents} from '../../lab/incidents.ts'
import type {RunOptions} from '../../lab/request.ts'
import {plantNamed} from '../../run/plants.ts'
import {engineOptionsAsTyped, type ResolvedRun} from '../../run/resolved-run.ts'
import {
  CRASH_POINTS,
  findLab,
  findRuns,
  isLabFolder,
  SCENARIOS,
  SUITES,
  testFilesIn,
  UPGRADE,
} from '../../run/suites.ts'
import {chosenEngines} from '../engine-choice.ts'
import {commandFlagsOf} from './command-flags.ts'
import {flagsForSuite, runOptionsOf, type VerifyFlags} from './flags.ts'
import type {FailedRun} from './last-failures.ts'
import {mergeSettings, type SuiteCall, storedCall} from './stored-requests.ts'

/** One lab on one engine. */
export type PlannedRun = Pick<ResolvedRun, 'lab' | 'only' | 'accepted'> & EngineChoice & {options: RunOptions}

const UPGRADE_EXAMPLE = 'chronik verify upgrade --engine kafka@3.9.1 --to kafka@4.3.1'

/** The suites that these words and `--phase` select. */
export async function selectedCalls(
  words: readonly string[],
  flags: VerifyFlags,
  isNamedCluster: boolean,
): Promise<SuiteCall[]> {
  const {phase} = flags
  const names = SUITES.map(suite => suite.name)
  if (words.length === 0 && phase === undefined)
    throw new UsageError(
      `Specify a suite (${names.join(', ')}) or a file such as ./my-lab.ts`,
      'chronik verify recovery',
    )
  const clusterFlag = isNamedCluster ? '-c' : clusterFlagOf(flags)
  if (clusterFlag !== undefined && words.includes(SCENARIOS))
    throw new UsageError(
      `${clusterFlag} does not apply to scenarios: each scenario creates its own cluster.`,
      'chronik verify ls',
    )
  const all = names.filter(name => (name !== SCENARIOS || !clusterFlag) && (name !== UPGRADE || flags.to !== undefined))
  const named = words.flatMap(word => (word === 'all' ? (flags.brief ? briefSuites() : all) : [word]))
  if (flags.brief && flags.for !== undefined)
    throw new UsageError('--brief and --for exclude each other: verify all --for begins with the brief forms.')
  const ofPhase = SUITES.filter(suite => phase !== undefined && suite.phase === phase).map(suite => suite.name)
  if (phase !== undefined && ofPhase.length === 0)
    throw new UsageError(`Phase ${phase} has no suites.`, 'chronik verify ls')
  const other = named.find(name => phase !== undefined && !ofPhase.includes(name))
  if (other)
    throw new UsageError(
      `${oneLine(other)} is not in phase ${phase}, which has: ${ofPhase.join(', ')}`,
      'chronik verify ls',
    )
  const selected = [...new Set(named.length > 0 ? named : ofPhase)].flatMap(word =>
    isLabFolder(word) ? testFilesIn(word) : word,
  )
  const calls: SuiteCall[] = []
  for (const word of selected)
    calls.push(...(word.endsWith(RUN_TEST) ? [await callOfRunTest(word, flags, isNamedCluster)] : callsOf(word, flags)))
  return calls
}

function callsOf(word: string, flags: VerifyFlags): SuiteCall[] {
  const runs = findRuns(word)
  const whole = flags.brief && runs.find(({lab}) => !lab.foreign && !lab.hasBriefForm)
  if (whole) throw new UsageError(`${whole.lab.typed} has no brief form. These have one: ${briefSuites().join(', ')}.`)
  return runs.map(({lab, powerLoss}) => ({
    suite: lab.typed,
    flags: {...flags, 'power-loss': powerLoss ?? flags['power-loss']},
  }))
}

function briefSuites(): string[] {
  return SUITES.flatMap(suite => (suite.hasBriefForm ? suite.name : []))
}

/** The flags that are given now replace those of the file. A named cluster has its own size. */
async function callOfRunTest(file: string, flags: VerifyFlags, isNamedCluster: boolean): Promise<SuiteCall> {
  // The module is imported lazily, because few runs need its schema.
  const {readRunTest} = await import('../../run/run-test.ts')
  const request = readRunTest(file)
  const call = await storedCall({
    request: isNamedCluster ? {...request, nodes: undefined, controllers: undefined} : request,
  })
  if (!call) throw new UsageError(oneLine(`${file} has an option with an invalid value.`), 'chronik verify --help')
  return {suite: findLab(call.suite).typed, flags: {...call.flags, ...flags}}
}

/** A given flag that configures the temporary cluster, if there is one. */
function clusterFlagOf(flags: VerifyFlags): string | undefined {
  if ((flags.engine ?? DEFAULT_ENGINE) !== DEFAULT_ENGINE) return '--engine'
  const name = (['nodes', 'set', 'power-loss'] as const).find(flag => flags[flag] !== undefined)
  return name && `--${name}`
}

/** The calls that repeat these runs. The flags that are given now replace the stored flags. */
export async function rerunCalls(
  runs: readonly FailedRun[],
  words: readonly string[],
  flags: VerifyFlags,
): Promise<SuiteCall[]> {
  if (words.length > 0 || flags.phase !== undefined)
    throw new UsageError('rerun-failed selects the suites that did not pass; do not specify any')
  if (flags.shard !== undefined)
    throw new UsageError('rerun-failed cannot be sharded: each machine has its own failed runs.')
  if (runs.length === 0) {
    const message = 'Nothing to rerun: the last verify or crash command had no run that failed or was unknown.'
    throw new ChronikError('CHRONIK_NOTHING_FAILED', EXIT.unknown, message, {next: 'chronik report ls'})
  }
  const failed = (await Promise.all(runs.map(storedCall))).filter(call => call !== undefined)
  if (failed.length < runs.length)
    throw new UsageError('rerun-failed repeats neither verify app nor a run on a named cluster.', runs[0].again)
  const nameOf = (pair: string): string => pair.split('=', 1)[0]
  const isIn = (call: SuiteCall, pair: string): boolean => call.flags.set?.map(nameOf).includes(nameOf(pair)) ?? false
  return failed.map(call => {
    // The location and settings of one engine mean nothing to another.
    const {binary, 'kafka-home': kafkaHome, config, set, ...anyEngine} = call.flags
    const stored: VerifyFlags = flags.engine === undefined ? call.flags : anyEngine
    // A setting that only some runs have stored is given to those runs alone, because its value may be a secret of
    // their engine.
    const given = flags.set?.filter(pair => isIn(call, pair) || !failed.some(other => isIn(other, pair)))
    return {suite: call.suite, flags: {...stored, ...flags, set: mergeSettings(stored.set, given)}}
  })
}

/** Each call on each of its engines. Throws if an engine is not installed, or an option is invalid. */
export async function planRuns(calls: readonly SuiteCall[]): Promise<PlannedRun[]> {
  // A configuration file is read only once, because it may be a pipe.
  const engines = new Map<string, EngineChoice[]>()
  const plants = new Map<string, string>()
  const runs: PlannedRun[] = []
  for (const call of calls) {
    const flags = flagsForSuite(call.flags, call.suite)
    const workload = flags.workload?.map(file => resolve(file))
    const size = {nodes: flags.nodes, controllers: flags.controllers}
    const key = JSON.stringify([flags.engine, flags.binary, flags['kafka-home'], flags.config, flags.set, size])
    const choices = engines.get(key) ?? (await chosenEngines(flags))
    engines.set(key, choices)
    for (const choice of choices) {
      const plantKey = JSON.stringify([choice.engine, flags.plant])
      if (flags.plant !== undefined && !plants.has(plantKey))
        plants.set(plantKey, await plantNamed(flags.plant, choice))
      if (flags.controllers) plannedSize({...choice, ...size, ...choice.layout})
      const upgrade = call.suite === UPGRADE ? await upgradeOf(choice, flags.to) : undefined
      const engineOptions = choice.engineOptions && {...choice.engineOptions, upgrade}
      const to = upgrade && engineWord({...choice, engineOptions: {...upgrade, file: engineOptions?.file}})
      const resolved = {...engineOptionsAsTyped(choice, flags), ...choice.layout, to, plant: plants.get(plantKey)}
      runs.push({
        ...choice,
        engineOptions,
        lab: findLab(call.suite),
        only: flags.incidents === undefined ? undefined : parseIncidents(flags.incidents),
        accepted: await acceptedOf(flags, choice.engine),
        options: runOptionsOf({
          ...flags,
          ...resolved,
          'kafka-home': resolved.kafkaHome,
          set: flags.set,
          workload,
          accepted: acceptedPathOf(flags),
          ...commandFlagsOf(flags),
        }),
      })
    }
  }
  return runs
}

/** The crash search of a command or an adapter. It has no engine. */
export async function planCommandSearch(flags: VerifyFlags): Promise<Pick<PlannedRun, 'lab' | 'accepted' | 'options'>> {
  return {
    lab: findLab(CRASH_POINTS),
    accepted: await acceptedOf(flags),
    options: runOptionsOf({...flags, accepted: acceptedPathOf(flags), ...commandFlagsOf(flags)}),
  }
}

function acceptedFileOf(flags: VerifyFlags): string | undefined {
  return flags['write-accepted'] ?? flags.accepted
}

/** The request has an absolute path, so that the run can be repeated from any directory. */
export function acceptedPathOf(flags: VerifyFlags): string | undefined {
  const file = acceptedFileOf(flags)
  return file && resolve(file)
}

export async function acceptedOf(flags: VerifyFlags, engine?: EngineChoice['engine']): Promise<PlannedRun['accepted']> {
  const file = acceptedFileOf(flags)
  if (file === undefined) return undefined
  // The module is imported lazily, because few runs need its schema.
  const {acceptedList} = await import('../../run/accepted-file.ts')
  return acceptedList(file, {engine, fileSystem: flags['file-system']}, flags['write-accepted'] !== undefined)
}

async function upgradeOf(from: EngineChoice, to: string | undefined): Promise<EngineOptions['upgrade']> {
  if (to === undefined) throw new UsageError('verify upgrade needs an old and a new release.', UPGRADE_EXAMPLE)
  const target = await chooseEngine(to)
  const {engine = DEFAULT_ENGINE} = from
  if (target.engine !== engine) throw new UsageError(`--to must name another release of ${engine}.`, UPGRADE_EXAMPLE)
  const old = await releaseOf(from)
  const next = await releaseOf(target)
  if (old === next || (old && next && isOlder(next, old)))
    throw new UsageError(`--to must name a newer release${old ? ` than ${old}` : ''}.`, UPGRADE_EXAMPLE)
  const {release, binary, kafkaHome} = target.engineOptions ?? {}
  return {release, binary, kafkaHome}
}
