// A finding names every fault that its bug needs, and no other, and gives only advice that fits.

import {spawnSync} from 'node:child_process'
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {CrashProgram} from '../../../../../src/base/contracts/crash-search.ts'
import type {Judgement} from '../../../../../src/checks/verdict.ts'
import {crashOf} from '../../../../../src/checks/verdict.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const setup = 'echo old > data'
const hasCompiler = spawnSync('cc', ['--version']).status === 0

async function findingOf(command: CrashProgram, options: Parameters<typeof searched>[1] = {}) {
  let found: {title: string; judgement: Judgement} | undefined
  const {runDir} = await searched(command, {
    ...options,
    judged(title, judgement) {
      if (judgement.result === 'fail') found ??= {title, judgement}
    },
  })
  const {title, judgement} = found!
  const line = (label: string) => judgement.lines.find(one => one.label === label)?.text
  return {title, line, crash: {...crashOf(judgement)!, dir: judgement.finding?.dir}, runDir}
}

describe.runIf(canTrace)('a finding', {timeout: 60_000}, () => {
  it('names the error that precedes its kill, if only the error handler is at fault', async () => {
    const run = 'echo new > next || exit 1; if sync next; then mv next data; else echo new > data; fi; sync data .'
    const {title} = await findingOf({setup, run, check: 'test -s data'})
    expect(title).toMatch(/fsync .*next.* kill .*open\(O_TRUNC\) .*data/)
  })

  it('names no error that has only preceded its kill', async () => {
    const run = 'sync data; echo new > data; sync data'
    const only = {call: 'fsync', fault: 'error'} as const
    const {title} = await findingOf({setup, run, check: 'test -s data'}, {only})
    expect(title).toMatch(/kill .*open\(O_TRUNC\) .*data/)
    expect(title).not.toContain('fsync')
  })

  it('blames the clean-up after an error that the program has noticed', async () => {
    const save = 'if ! { echo new > next && sync next; }; then rm -f data.bak; exit 1; fi; mv next data && sync .'
    const run = `mv data data.bak && sync . || exit 1; ${save}`
    const {line, crash} = await findingOf({setup, run, check: 'cat data data.bak 2>/dev/null | grep -qx -e old -e new'})
    expect([crash.cause, line('cause')]).toEqual(['harmful-error-handler', expect.stringMatching(/unlink .*data\.bak/)])
  })

  it('advises a rename for a file that is overwritten, and shows both versions of it', async () => {
    const run = 'printf new 1<>data && sync data && truncate -s 3 data'
    const command = {setup: 'printf older > data', run, check: 'grep -qx -e older -e new data'}
    const {crash} = await findingOf(command, {only: {fault: 'kill'}})
    expect(crash.cause).toBe('rewritten-in-place')
    expect(crash.files).toMatchObject([
      {before: {excerpt: 'older'}, after: {excerpt: 'newer'}, differs: {from: 0, to: 2}},
    ])
  })

  it('shows no part of a file that has a secret', async () => {
    const command = {setup: 'echo password=hunter2-secret > data', run: 'echo b > data', check: 'test -s data'}
    expect((await findingOf(command)).crash.files).toMatchObject([{before: {bytes: 24, excerpt: ''}}])
  })

  it.runIf(hasCompiler)('says that sync_file_range makes nothing durable, and shows the source', async () => {
    const dir = tempDir()
    const source = [
      '#define _GNU_SOURCE',
      '#include <fcntl.h>',
      '#include <unistd.h>',
      'int main(void) {',
      '  int file = open("data", O_WRONLY | O_APPEND);',
      '  if (write(file, "new\\n", 4) != 4) return 1;',
      '  return sync_file_range(file, 0, 0, 7) || write(1, "saved\\n", 6) != 6;',
      '}',
    ]
    writeFileSync(join(dir, 'append.c'), source.join('\n'))
    expect(spawnSync('cc', ['-g', 'append.c', '-o', 'append'], {cwd: dir}).status).toBe(0)
    const {line, crash} = await findingOf({
      setup,
      run: join(dir, 'append'),
      check: '! grep -q saved || grep -q new data',
    })
    expect([crash.cause, line('fix')]).toEqual(['not-synced', expect.stringContaining('sync_file_range')])
    expect(crash.code?.[0].source).toEqual({file: 'append.c', line: 6, firstLine: 2, lines: source.slice(1)})
  })

  it.runIf(hasCompiler)('shows first where a recovery has read the record that it refuses', async () => {
    const dir = tempDir()
    const source = [
      '#include <fcntl.h>',
      '#include <unistd.h>',
      'int main(void) {',
      '  char text[64];',
      '  long length = read(open("data", O_RDONLY), text, sizeof text);',
      '  return length > 0 && text[length - 1] != 10;',
      '}',
    ]
    writeFileSync(join(dir, 'load.c'), source.join('\n'))
    expect(spawnSync('cc', ['-g', 'load.c', '-o', 'load'], {cwd: dir}).status).toBe(0)
    const command = {setup, run: 'echo new >> data && sync data', check: join(dir, 'load')}
    const {crash} = await findingOf(command, {only: {fault: 'power-loss'}})
    expect([crash.cause, crash.code?.[0]]).toMatchObject(['incomplete-write', {role: 'recovery', frames: [{line: 5}]}])
  })

  it('names the library, and not only the helper package whose callback makes the call', async () => {
    const dir = tempDir()
    const packages = {
      mover: `const fs = require('fs')
        module.exports = (from, to) => new Promise(done => fs.stat(from, () => fs.rename(from, to, done)))`,
      store: `const move = require('mover')
        exports.replace = async () => { await move('data', 'old'); await move('next', 'data') }`,
    }
    for (const [name, source] of Object.entries(packages)) {
      const folder = join(dir, 'node_modules', name)
      mkdirSync(folder, {recursive: true})
      writeFileSync(join(folder, 'package.json'), JSON.stringify({name, version: '1.0.0'}))
      writeFileSync(join(folder, `index.js`), source)
    }
    writeFileSync(join(dir, 'main.js'), "require('store').replace()")
    const run = `${process.execPath} ${join(dir, 'main.js')}`
    const command = {setup: `${setup}; echo new > next`, run, check: 'test -s data'}
    const {crash, runDir} = await findingOf(command, {only: {fault: 'kill'}})
    expect(crash.code?.[0].frames.map(frame => frame.package?.name)).toContain('store')
    expect(readFileSync(join(runDir, crash.dir!, 'report.md'), 'utf8')).toMatch(/store 1\.0\.0\nmover 1\.0\.0/)
  })
})

it.runIf(canTrace)('two bugs of a recovery are two findings, although one line writes all records', async () => {
  const run = `set -e; for part in 'begin\n' 'commit\n' 'a\n' half ' rest\n'; do printf "$part" >>data; sync data; done`
  const check =
    'case $(tail -n 1 data) in begin) echo "a value is missing"; exit 1;; half) echo "it is corrupt"; exit 1;; esac'
  const {findings} = await searched({setup, run, check}, {failFast: false})
  expect(new Set(findings.map(({dir}) => dir)).size).toBeGreaterThanOrEqual(2)
})

it.runIf(canTrace)('crashes a recovery that has an acknowledged record to lose, and not only the first', async () => {
  const run = 'set -e; for word in one two three; do printf $word >>log; echo . >>log; sync log; echo $word; done'
  const repair = `if grep -aqv '^[a-z]*[.]$' log; then good=$(grep -a '^[a-z]*[.]$' log); echo "$good" >log; sync log; fi`
  const check = `${repair}; for word in $(cat); do grep -aqx "$word." log || exit 1; done`
  const {causes} = await searched({setup: 'echo zero. >log', run, check})
  expect(causes).toEqual(['rewritten-in-place log'])
})
