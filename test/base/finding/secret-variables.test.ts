import {spawnSync} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeAll, expect, it} from 'vitest'
import {writeFindingFile} from '../../../src/base/finding/folder.ts'
import {labFile, literal, variablesOfLab} from '../../../src/base/finding/lab-file.ts'
import {scriptWord, template, templateFilter} from '../../../src/base/finding/secret-variables.ts'
import {knownSecrets} from '../../../src/base/redaction/known-secrets.ts'
import {scriptOf} from '../../../src/search/restart/finding/script.ts'
import type {SequenceRun} from '../../../src/search/restart/sequence-run.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const ENV = {LONG_TOKEN: String.raw`a&b|c\1 '$x" 5f1c`, SHORT_PASS: 'tiny'}

beforeAll(() => {
  knownSecrets.add([
    {name: '--long-token', value: ENV.LONG_TOKEN},
    {name: '--short-pass', value: ENV.SHORT_PASS},
    {name: 'WORDS_PASSWORD', value: 'wrong-data'},
  ])
})

function run(program: string, file: string, env: object): [number | null, string] {
  const {status, stdout} = spawnSync(program, [file], {env: {PATH: process.env.PATH, ...env}, encoding: 'utf8'})
  return [status, stdout]
}

it('a lab gets the same data from its variables, and keeps ordinary words and identifiers', () => {
  const data = {harm: 'wrong-data', check: `tiny -s f ${ENV.LONG_TOKEN}`, words: ['--short-pass', 'tiny', 'tiny']}
  const source = literal(data)
  expect(source).not.toContain('5f1c')
  expect(new Function('secretFromEnv', `return ${source}`)((name: keyof typeof ENV) => ENV[name])).toEqual(data)
  const lab = labFile({options: {...data, command: {run: 'x', needsEnv: ['OTHER']}}, run: '() => {}'})
  expect(variablesOfLab(lab)).toEqual(['LONG_TOKEN', 'SHORT_PASS', 'OTHER'])
})

it('a shell script gets the same words and files from its variables, and exits 2 without one', () => {
  const file = join(tempDir(), 'start.sh')
  const text = `tiny=${ENV.LONG_TOKEN}, ${ENV.LONG_TOKEN}`
  const config = template(text)
  const words = [scriptWord(text), scriptWord('tiny', {before: '--short-pass '})]
  const lines = [`printf '%s\\n' ${words.join(' ')}`, `echo '${config.text}' | ${templateFilter(config.variables)}`]
  writeFindingFile(file, `#!/bin/sh\nset -eu\n${lines.join('\n')}\n`)
  expect(readFileSync(file, 'utf8')).not.toContain('5f1c')
  expect(run('sh', file, ENV)).toEqual([0, `${text}\ntiny\n${text}\n`])
  expect(run('sh', file, {...ENV, SHORT_PASS: ''})).toEqual([2, ''])
})

it("the script of a restart exits 2 without its variable, and is not written if the engine's code has a secret", () => {
  const launch = {
    dir: '/d',
    command: ['db', ENV.LONG_TOKEN],
    env: {},
    files: {},
    dataDir: '/d/n',
    client: {host: '', port: 1},
  }
  const sequence = {made: []} as unknown as SequenceRun
  const sourceWith = (prelude: string) =>
    scriptOf({prelude, state: () => '0'}, {restarts: ['kill'], nodes: 1, settings: {}}, sequence, [launch])
  const file = join(tempDir(), 'repeat.mjs')
  writeFindingFile(file, sourceWith('') ?? '')
  expect(readFileSync(file, 'utf8')).not.toContain('5f1c')
  expect(run(process.execPath, file, {})).toEqual([2, ''])
  expect(sourceWith(`const token = ${JSON.stringify(ENV.LONG_TOKEN)}`)).toBeUndefined()
})
