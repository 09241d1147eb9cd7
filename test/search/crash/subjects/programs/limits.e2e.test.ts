// Commands that cannot be crashed, and what a search must leave alone.

import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import {kernelText} from '../../../../../src/base/io/node/kernel-text.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const WRITES = {run: 'echo a > f', check: 'true'}
const isRunning = (pid: string) => kernelText(`/proc/${pid}/cmdline`) !== ''

describe.runIf(canTrace)('a command', () => {
  it.each([
    [{setup: 'echo no-setup >&2; exit 4'}, 'no-setup'],
    [{run: 'echo a > f; echo no-run >&2; exit 4'}, 'no-run'],
    [{check: '[ -e f ] || { echo no-f; exit 1; }'}, 'no-f'],
    [{check: '[ ! -e f ] || { echo has-f; exit 1; }'}, 'has-f'],
    [{run: 'echo a > f; sleep 600', timeoutMs: 500}, '--command-timeout'],
    [{run: 'echo a > f; head -c 20000000 /dev/zero'}, '16'],
    [
      {run: 'touch -d 2001-01-01 f', check: '[ -z "$(find . -name f -mtime -9)" ] || { echo is-new; exit 1; }'},
      'is-new',
    ],
    [{run: `mkdir -p ${'directory/'.repeat(60)}; sleep 600`}, '511'],
    [{run: 'sync .; echo a > "$TMPDIR/f"'}, ''],
  ])('is unknown without any crash state: %j', async (parts, evidence) => {
    const {result, verdicts, coverage} = await searched({...WRITES, ...parts})
    expect([result, coverage]).toEqual(['unknown', undefined])
    expect(verdicts[0].seen).toContain(evidence)
  })

  it.each([
    'echo a > OUT',
    'echo a > f; echo a > OUT; sync OUT',
    'echo a > OUT; mv OUT f',
    'ln -s OUT link; echo a > link',
  ])('is unknown if its data is elsewhere, and says where: %s', async run => {
    const out = join(tempDir(), 'data')
    const {result, verdicts} = await searched({...WRITES, run: run.replaceAll('OUT', out)})
    expect([result, verdicts[0].seen]).toEqual(['unknown', expect.stringContaining(out)])
  })

  it('is unknown if its check accepts every state', async () => {
    const {result, coverage} = await searched(WRITES)
    expect([result, coverage?.sensitivity]).toEqual(['unknown', {emptied: 'passes', withoutChanges: 'passes'}])
  })

  it('leaves the files of the user as they are, and lists those that it has written', async () => {
    const dir = tempDir()
    for (const name of ['linked', 'kept']) writeFileSync(join(dir, name), name)
    const setup = `ln ${dir}/linked hard; ln -s ${dir}/kept soft; mkdir sub; echo a > sub/kept`
    const run = `echo b > hard && rm -r soft sub && echo b > soft && ln -s ${dir}/none sub && echo ran >> ${dir}/run.log`
    const {result, notes} = await searched({setup, run, check: 'true'}, {allowsDataLoss: true})
    expect([result, notes]).toEqual(['pass', expect.arrayContaining([expect.stringContaining(`${dir}/run.log`)])])
    expect(['linked', 'kept'].map(name => readFileSync(join(dir, name), 'utf8'))).toEqual(['linked', 'kept'])
  })

  it('fails if the check hangs in a crash state', async () => {
    const command = {setup: 'echo a > f', run: 'echo b > f', check: '[ -s f ] || sleep 600', timeoutMs: 400}
    const {findings} = await searched(command, {only: {fault: 'kill'}})
    expect(findings.map(({harm}) => harm)).toEqual(['unavailable'])
  })

  it('leaves no process or directory, also of a daemon', async () => {
    const log = join(tempDir(), 'check.log')
    const check = `setsid sleep 600 >/dev/null 2>&1 & echo "$! $PWD" >> ${log}`
    expect((await searched({...WRITES, check}, {only: {fault: 'kill'}})).result).toBe('pass')
    const lines = readFileSync(log, 'utf8')
      .trim()
      .split('\n')
      .map(line => line.split(' '))
    await vi.waitFor(() => expect(lines.filter(([pid, dir]) => isRunning(pid) || existsSync(dir))).toEqual([]), 10_000)
  })
})
