// The classic mistakes, each in a few lines of shell, and their corrections.
import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {CrashCommand} from '../../../../../src/base/contracts/crash-search.ts'
import {sampled, sized} from '../../../../helpers/sized.ts'
import {canTrace, searched} from './search.ts'

const setup = 'echo old > f'
const check = 'v=$(cat f); if grep -q saved; then [ "$v" = new ]; else [ "$v" = new ] || [ "$v" = old ]; fi'
const REPLACE = 'echo new > t && sync t && mv t f && sync . && echo saved'
/** One operation in twenty does harm, and its context is that of all others. */
const RARE = `for k in $(seq 20); do
  if [ $k = 15 ]; then echo VALUE; else echo new; fi 1<>f && sync f || exit
done`

const APPEND = {setup: ': > log', check: 'while read -r key; do grep -qx "$key" log || exit 1; done'}
const KEEPS_LINES = `${APPEND.check}; grep -qx first log || exit 1; grep -ax '[a-z]*' log`
const RECOVERY = {setup: 'echo first > log', run: 'echo a >> log && sync log && echo a'}

describe.runIf(canTrace)('a command', () => {
  const MISTAKES: Array<[string, CrashCommand]> = [
    ['rewritten-in-place f', {setup, check, run: 'echo new > f && sync f && echo saved'}],
    ['renamed-before-fsync f', {setup, check, run: 'echo new > t && mv t f && sync . && echo saved'}],
    ['renamed-before-fsync f', {setup, check, run: 't=$(mktemp) && echo new > $t && mv $t f && sync . && echo saved'}],
    ['directory-not-synced f', {setup, check, run: 'echo new > t && sync t && mv t f && echo saved'}],
    ['deleted-too-early f', {setup, check, run: 'echo new > t && sync t && rm f && mv t f && sync . && echo saved'}],
    ['not-atomic f', {setup: `${setup}; chmod +x f`, check: '[ -x f ]', run: `${REPLACE} && chmod +x f`}],
    ['not-atomic lock', {run: 'mkfifo lock && rm lock', check: '[ ! -p lock ]'}],
    [
      'error-ignored log',
      {...APPEND, run: 'for k in first second; do echo $k >> log || continue; sync log || exit; echo $k; done'},
    ],
    ['not-synced log', {...APPEND, run: 'echo a >> log && echo a'}],
    ['acknowledged-before-write log', {...APPEND, run: 'echo a; echo a >> log && sync log'}],
    [
      'acknowledged-before-write log',
      {...APPEND, run: 'set -e; for k in a b; do echo $k; echo $k >> log; sync log; done'},
    ],
    ['fsync-error-ignored log', {...APPEND, run: 'echo a >> log || exit; sync log; echo a'}],
    ['error-ignored log', {...APPEND, run: 'echo a >> log; sync log && echo a'}],
    ['rewritten-in-place log', {...RECOVERY, check: `v=$(${KEEPS_LINES}) && echo "$v" > log && sync log`}],
  ]
  it.each(
    sized({ci: MISTAKES.filter((_, at) => at % 3 === 0), long: MISTAKES}),
  )('shows %s: %j', async (cause, command) => {
    const {causes, findings, runDir} = await searched(command)
    expect(causes).toEqual([cause])
    expect(spawnSync(join(runDir, findings[0].dir!, 'start.sh')).status).toBe(1)
  })

  const CORRECT: CrashCommand[] = [
    {setup, check, run: REPLACE},
    {...APPEND, run: 'set -e; for k in a b; do echo $k >> log; sync log; echo $k > /dev/stdout; done'},
    {...RECOVERY, check: `(${KEEPS_LINES}) > t && sync t && mv t log && sync .`},
  ]
  it.each(
    sized({ci: CORRECT.slice(0, 1), long: sampled(CORRECT)}),
  )('passes with every fault at every site: %j', async command => {
    const {result, coverage} = await searched(command, {fileSystem: 'posix'})
    const faults = new Set(coverage!.sites.flatMap(site => Object.values(site.faults)))
    expect([result, faults]).toEqual(['pass', new Set(['passed'])])
  })

  const FIXES: Array<[CrashCommand, string]> = [
    [{setup, check, run: 'echo new > f && sync f && echo saved'}, REPLACE],
    [{setup, check, run: RARE.replace('VALUE', 'bad')}, RARE.replace('VALUE', 'new')],
    [{...APPEND, run: 'echo a; echo a >> log && sync log'}, 'echo a >> log && sync log && echo a'],
    [{...APPEND, run: 'echo a >> log || exit; sync log; echo a'}, 'echo a >> log && sync log && echo a'],
  ]
  it.each(
    sized({ci: FIXES.slice(0, 1), long: sampled(FIXES)}),
  )('has a regression test that fails until the fix: %j', async (command, run) => {
    const only = (await searched(command)).findings[0].selector
    const results = [await searched(command, {only}), await searched({...command, run}, {only})]
    expect(results.map(({result}) => result)).toEqual(['fail', 'pass'])
  })
})
