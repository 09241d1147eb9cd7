import {join} from 'node:path'
import type {AppRequest} from '../app/app.ts'
import type {AcceptedList} from '../base/contracts/accepted-findings.ts'
import type {Requester} from '../base/contracts/action.ts'
import type {Continuation} from '../base/contracts/crash-search.ts'
import {type ClusterPlace, clustersRoot} from '../cluster/supervisor/registry.ts'
import {engineWord} from '../engines/index.ts'
import type {EngineChoice, TypedSettings} from '../engines/settings.ts'
import type {RunOptions, RunRequest} from '../lab/request.ts'
import type {Shard} from './batch/schedule.ts'
import type {TestCase} from './explore/test-case.ts'
import type {LabModule} from './suites.ts'

/** A request with what its names mean on this machine. It may hold secrets, and is never stored. */
export interface ResolvedRun extends Partial<EngineChoice> {
  request: RunRequest
  /** The user has given no seed, so the lab's own takes its place. */
  isSeedDrawn?: boolean
  lab: LabModule
  /** What the lab does, if `explore` has generated it. */
  testCase?: TestCase
  /** Undefined: a temporary cluster. */
  cluster?: ClusterPlace
  /** The service under test. */
  app?: AppRequest
  /** The environment of the commands that the crash search tests. */
  commandEnv?: NodeJS.ProcessEnv
  /** Only these steps of the lab, by id. */
  only?: string[]
  /** For a lab that divides its own work: the number of clusters, and the part that this run does. */
  jobs?: number
  shard?: Shard
  continuation?: Continuation
  accepted?: AcceptedList
  /** The keys of the wider searches that earlier regression tests of this command line have passed. */
  passedSearches?: readonly string[]
  /** When it has to end, if it is part of `verify all --for`. */
  endsAtWallMs?: number
  /** A crash search in that command begins no optional work after this time. */
  optionalEndsAtWallMs?: number
  /** What an earlier run of that command has found out about the program. */
  whyNoPowerLoss?: string
  failFast?: boolean
  /** Keep the data and logs of the nodes even if the run passes. */
  keepAlways?: boolean
  /** The place of the temporary cluster, which stays up if the run fails. */
  keepCluster?: ClusterPlace
  /** The run folder itself, instead of one below RUNS. */
  out?: string
  /** The user's limit for the whole run, which replaces the one for the start of a temporary cluster. */
  withinMs?: number
  who: Requester
}

/**
 * The first line of the suite host's standard input, as JSON. The line `interrupt`, or the end of the input, asks the
 * host to end early.
 */
export interface HostedRun extends ResolvedRun {
  runDir: string
  startedWallMs: number
}

export function withSeed<Run extends ResolvedRun>(run: Run, seed: string | undefined): Run {
  return seed === undefined ? run : {...run, request: {...run.request, seed}}
}

/** The options that select this engine again, from any directory. */
export function engineOptionsAsTyped(
  choice: Pick<EngineChoice, 'engine' | 'engineOptions'>,
  {config, set}: TypedSettings,
): RunOptions {
  const {binary, kafkaHome} = choice.engineOptions ?? {}
  const files = [config ?? []].flat()
  return {
    engine: choice.engine && engineWord(choice),
    binary,
    kafkaHome,
    config: files.length > 1 ? files : files[0],
    set,
  }
}

/** The option that selects this cluster. */
export function placeOptions({name, dir}: ClusterPlace): Pick<RunRequest, 'cluster' | 'dir'> {
  return dir === join(clustersRoot(), name) ? {cluster: name} : {dir}
}
