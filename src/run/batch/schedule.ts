// How the runs of one `verify` command are spread over jobs and shards.
import {totalmem} from 'node:os'
import type {EngineContract} from '../../base/contracts/engine.ts'
import {UsageError} from '../../base/errors.ts'
import {cpusAllowed} from '../../base/io/node/cpus-allowed.ts'
import {oneLine} from '../../base/one-line.ts'
import type {LabModule} from '../suites.ts'
import type {Jobs} from './job-limit.ts'

/** Shard `index` of `count`, counted from 1. */
export interface Shard {
  index: number
  count: number
}

export interface Run {
  lab: Pick<LabModule, 'name' | 'typicalMs'>
}

/** For labs without `typicalMs`. Durations matter only for balance: a wrong one never drops a run. */
const TYPICAL_MS = 7_000

/** What one run needs. Suites are mostly CPU-bound, so more jobs than CPUs gain nothing. */
const PER_JOB = {
  cpuBound: {cpus: 1, bytes: 2 ** 30},
  /** These runs mostly wait for the broker's timeouts. */
  lightweight: {cpus: 0.6, bytes: 2 ** 30},
  other: {cpus: 2, bytes: 2 * 2 ** 30},
}

export function defaultJobs(
  engine: keyof typeof PER_JOB,
  cpus: number = cpusAllowed(),
  memoryBytes: number = Math.min(totalmem(), process.constrainedMemory() || Infinity),
): number {
  const needs = PER_JOB[engine]
  return Math.max(1, Math.floor(Math.min(cpus / needs.cpus, memoryBytes / needs.bytes)))
}

/** How many times the usual number of runs may share the CPUs, if they leave them idle. */
const OVERCOMMIT = {cpuBound: 3, lightweight: 6, other: 1}

/** How many runs of an engine fit on the machine. `overcommitMin` lets more start while the CPUs are idle. */
export function jobsOf({isCpuBound, lightweight}: EngineContract, overcommitMin = 1): Jobs {
  const kind = isCpuBound ? 'cpuBound' : lightweight ? 'lightweight' : 'other'
  return {min: defaultJobs(kind), max: defaultJobs(kind, Math.max(overcommitMin, OVERCOMMIT[kind]) * cpusAllowed())}
}

/** The runs of `explore` have much load, so no more than one for each CPU start unless the CPUs are idle. */
export function exploringJobsOf(contract: EngineContract): Jobs {
  const jobs = jobsOf(contract)
  return {...jobs, min: Math.min(jobs.min, defaultJobs('cpuBound'))}
}

export function parseShard(text: string): Shard {
  const [, index, count] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.map(Number) ?? []
  if (!(index >= 1 && index <= count))
    throw new UsageError(`Invalid --shard "${oneLine(text)}": use I/N with I from 1 to N, such as 2/4.`)
  return {index, count}
}

/** In this order, no long run is left alone at the end. */
export function longestFirst<T extends Run>(runs: readonly T[]): T[] {
  return runs.toSorted((a, b) => durationOf(b) - durationOf(a))
}

/** Returns the shard of each run. It depends on the arguments alone, so that all machines agree. */
export function assignShards(runs: readonly Run[], count: number): number[] {
  if (count > runs.length)
    throw new UsageError(`More shards (${count}) than runs (${runs.length}): use fewer shards, or --runs.`)
  const totals = new Array<number>(count).fill(0)
  const shards: number[] = []
  for (const run of longestFirst(runs.map(({lab}, at) => ({lab, at})))) {
    const shortest = totals.indexOf(Math.min(...totals))
    totals[shortest] += durationOf(run)
    shards[run.at] = shortest + 1
  }
  return shards
}

function durationOf({lab}: Run): number {
  return lab.typicalMs ?? TYPICAL_MS
}
