// The flags of `verify`, in the groups of its help.

import {Flags, type Interfaces} from '@oclif/core'
import {UsageError} from '../../base/errors.ts'
import {parseDuration} from '../../base/units.ts'
import {PROMISES} from '../../checks/promise/names.ts'
import {ENGINE_NAMES} from '../../engines/index.ts'
import {INCIDENTS} from '../../lab/incidents.ts'
import type {RunOptions} from '../../lab/request.ts'
import {CRASH_POINTS, isLabFile, RAFT, RESTART} from '../../run/suites.ts'
import {integer} from '../base.ts'
import {controllersFlag, engineFlags, settingFlags} from '../engine-choice.ts'
import {flagValue} from '../errors.ts'
import {fileSystemFlag} from '../file-system.ts'
import {rateFlag} from '../rate.ts'
import {seedFlag} from '../seed.ts'
import {exitFlags} from '../strict.ts'
import {waiveFlag} from '../waive.ts'

function withProperties<T extends Record<string, object>>(properties: object, flags: T): T {
  const entries = Object.entries(flags).map(([name, flag]) => [name, {...flag, ...properties}])
  return Object.fromEntries(entries)
}

function group<T extends Record<string, object>>(helpGroup: string, flags: T): T {
  return withProperties({helpGroup}, flags)
}

/** Marks flags that only these suites use. The help lists the flags under the first suite. */
function onlyFor<T extends Record<string, object>>(suite: string | readonly string[], flags: T): T {
  const suites = [suite].flat()
  return withProperties({suites, helpGroup: `Only for verify ${suites[0]}`}, flags)
}

/** The flags that decide what is tested. Each is a field of `RunOptions`. */
export const runFlags = {
  ...group('Cluster', {
    nodes: integer({char: 'n', min: 1, max: 9, summary: 'number of nodes in the temporary cluster (default: 3)'}),
    controllers: controllersFlag,
    ...engineFlags,
    engine: Flags.string({
      char: 'e',
      helpValue: 'LIST',
      summary: `broker to test: ${ENGINE_NAMES.join(', ')} or an engine file; several give a report with a column for each`,
    }),
    config: settingFlags.config,
    set: settingFlags.set,
  }),
  ...onlyFor('upgrade', {
    to: Flags.string({helpValue: 'ENGINE', summary: 'the new release, such as kafka@4.3.1'}),
  }),
  ...onlyFor(RAFT, {
    'leader-changes': integer({
      min: 1,
      max: 10_000,
      summary: 'inject only rapid faults, until the leader has changed so many times',
    }),
  }),
  ...onlyFor('durability', {
    acks: Flags.option({
      options: ['all', '1'] as const,
      helpValue: 'all|1',
      summary: "the producer's acks (default: all)",
    })(),
    incidents: Flags.string({helpValue: 'LIST', summary: `only these of ${Object.keys(INCIDENTS).join(', ')}`}),
    'no-rerun': Flags.boolean({summary: 'do not rerun incidents to test the advice'}),
  }),
  ...onlyFor(CRASH_POINTS, {
    workload: Flags.string({
      helpValue: 'FILE',
      multiple: true,
      multipleNonGreedy: true,
      summary: 'also trace and check the workload that this file default-exports',
    }),
  }),
  ...onlyFor([CRASH_POINTS, RESTART], {
    for: Flags.string({
      helpValue: 'DUR',
      summary:
        'time for the search, for verify restart, for the lab of a finding, or for the whole of verify all (default: until the required work is done, at most 90m)',
      parse: async text => {
        flagValue('for', () => parseDuration(text))
        return text
      },
    }),
  }),
  ...onlyFor(CRASH_POINTS, {
    setup: Flags.string({
      helpValue: 'CMD',
      summary: 'with --run: a shell command that prepares its temporary directory',
    }),
    run: Flags.string({
      helpValue: 'CMD',
      summary: 'crash this shell command at its file operations, instead of a cluster',
    }),
    check: Flags.string({
      helpValue: 'CMD',
      summary: 'with --run: exits 0 if a crash state is acceptable; its input is what --run had printed by then',
    }),
    adapter: Flags.string({
      helpValue: 'CMD',
      summary: 'crash the key-value store, log or queue behind this adapter, instead of a cluster',
    }),
    'command-timeout': Flags.string({
      helpValue: 'DUR',
      summary: 'time limit of each of those commands (default: 30s)',
      parse: async text => {
        flagValue('command-timeout', () => parseDuration(text))
        return text
      },
    }),
  }),
  ...group('Faults and workload', {
    brief: Flags.boolean({summary: 'inject each kind of fault only once; for network, recovery and power-loss'}),
    plant: Flags.string({
      helpValue: 'NAME',
      summary: 'enable a planted bug that the checks should catch (see verify ls --plants)',
    }),
    'power-loss': Flags.boolean({summary: 'simulate a power loss on every kill, which can discard unsynced data'}),
    'file-system': fileSystemFlag(),
    'allow-data-loss': Flags.boolean({
      summary: 'let a crash search pass whose check accepts the loss of all data, as that of a cache does',
    }),
    'same-file-system': Flags.boolean({
      summary: "files that a program moves into its directory come from that directory's file system",
    }),
    'no-shortcuts': Flags.boolean({
      summary: 'turn off every speed-up, such as the skipping of idle time and reused processes',
    }),
    promise: Flags.option({
      options: PROMISES,
      helpValue: 'NAME',
      summary:
        "override the engine's durability guarantee. synced: every acknowledged record is fsynced on a quorum. kafka: Apache Kafka's guarantee, for an attached broker",
    })(),
    rate: rateFlag({helpValue: 'R/s', max: 100_000, summary: 'writes per second (default: 600/s)'}),
    seed: seedFlag(),
  }),
  ...group('Output', {
    accepted: Flags.string({
      helpValue: 'FILE',
      summary: 'the findings that this file lists with a reason do not fail the run',
    }),
    waive: waiveFlag,
    ...exitFlags,
  }),
} satisfies Record<KebabCase<keyof RunOptions>, unknown>

/** These flags are not stored in a run's request, because a rerun begins a new search. */
const continueFlags = group(`Only for verify ${CRASH_POINTS}`, {
  continue: Flags.string({
    helpValue: 'RUN',
    summary: 'skip what an earlier run of the same program and settings has passed: its id, its folder, or latest',
  }),
  'or-start': Flags.boolean({summary: 'with --continue: begin a new search if that run is missing or differs'}),
})

const writeAcceptedFlags = group('Output', {
  'write-accepted': Flags.string({
    helpValue: 'FILE',
    exclusive: ['accepted'],
    summary: 'like --accepted, and add the new findings to the file, each with an empty reason',
  }),
})

export const batchFlags = group('Several runs', {
  phase: integer({min: 1, max: 99, summary: 'run the suites of this phase (see verify ls)'}),
  runs: integer({min: 1, max: 1_000, summary: 'number of runs of each suite'}),
  jobs: integer({char: 'j', min: 1, max: 256, summary: 'number of parallel runs (default: based on CPUs and memory)'}),
  shard: Flags.string({helpValue: 'I/N', summary: 'run only part I of N; report merge combines the --out folders'}),
  'fail-fast': Flags.boolean({summary: 'stop at the first step with a failed check'}),
  'keep-cluster': Flags.string({
    helpValue: 'NAME',
    summary: 'like --fail-fast, and leave the cluster up under this name; the runs keep real time',
  }),
})

export const outputFlags = group('Output', {
  out: Flags.string({helpValue: 'DIR', summary: 'folder for the reports'}),
  keep: Flags.string({
    helpValue: 'WHEN',
    options: ['failed', 'always'],
    default: 'failed',
    summary: 'when to keep node data and logs: failed or always',
  }),
})

export const verifyFlags = {
  ...runFlags,
  ...continueFlags,
  ...writeAcceptedFlags,
  ...batchFlags,
  ...outputFlags,
}
export type VerifyFlags = Partial<Interfaces.InferredFlags<typeof verifyFlags>>

type KebabCase<S> = S extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `-${Lowercase<First>}`}${KebabCase<Rest>}`
  : S

/** The run flags that were given. */
export function runOptionsOf(flags: Omit<VerifyFlags, 'config'> & Pick<RunOptions, 'config'>): RunOptions {
  const given = (Object.keys(runFlags) as Array<keyof typeof runFlags>).filter(name => flags[name] !== undefined)
  return Object.fromEntries(given.map(name => [name.replace(/-(.)/g, (_, c: string) => c.toUpperCase()), flags[name]]))
}

/** Returns the suites that take this flag, or undefined if every suite takes it. */
function suitesOf(flag: string): readonly string[] | undefined {
  return (verifyFlags as Record<string, object> as Record<string, {suites?: string[]}>)[flag]?.suites
}

/** A user's lab may search crash states too. */
function takes(suite: string, flag: string): boolean {
  return suitesOf(flag)?.some(own => own === suite || (own === CRASH_POINTS && isLabFile(suite))) ?? true
}

/** Throws for a flag that none of these suites would use. */
export function requireSuitesFor(flags: VerifyFlags, suites: readonly string[]): void {
  for (const [flag, value] of Object.entries(flags)) {
    const suite = value === undefined ? undefined : suitesOf(flag)?.[0]
    if (suite !== undefined && !suites.some(one => takes(one, flag)))
      throw new UsageError(`--${flag} is for verify ${suite}.`)
  }
}

/** Removes the flags that belong to other suites. */
export function flagsForSuite(flags: VerifyFlags, suite: string): VerifyFlags {
  return Object.fromEntries(Object.entries(flags).filter(([flag]) => takes(suite, flag)))
}
