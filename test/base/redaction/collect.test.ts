import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {type Given, secretsGiven} from '../../../src/base/redaction/collect.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const valuesOf = (given: Given): string[] => [...new Set(secretsGiven(given).map(({value}) => value))]

it.each([
  [String.raw`exec db --password 'it'\''s, 1'`, "it's, 1"],
  [String.raw`cd x && API_KEY="a \"b\"" db`, 'a "b"'],
  [`sh -c "db --token 'a;b c'"`, 'a;b c'],
  ['db redis://:p%40ss@host', 'p@ss'],
])('finds what the program gets from the shell command %s', (command, value) => {
  expect(valuesOf({words: ['sh', '-c', command]})).toContain(value)
})

it.each([
  'requirepass "two words"',
  'db:\n  password: two words # comment',
  '{\n  "apiKey": "two words",\n}',
  '{"a": {"client_secret": "two words"}}',
  "export STRIPE_KEY='two words'",
  '<db><password>two words</password></db>',
])('finds the secret in the configuration %j', text => {
  expect(valuesOf({configurations: [text]})).toContain('two words')
})

it('reads the configurations and the files of secrets that are named, and no source code', () => {
  const cwd = tempDir()
  const files = {
    'a.yaml': 'token: in-1\ninclude: b',
    b: 'token in-2',
    pw: 'in-3\n',
    key: 'in-4',
    's.js': 'token = next()',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)
  const given = {words: ['node', 's.js', 'a.yaml', '--password-file=pw'], values: {TOKEN_FILE: join(cwd, 'key')}, cwd}
  expect(valuesOf(given).sort()).toEqual(['in-1', 'in-2', 'in-3', 'in-4'])
})

it('takes no path, address, switch or computed word for a secret', () => {
  const values = {CREDENTIALS: tempDir(), SEED: '127.0.0.1:7000', AUTH: 'true'}
  expect(
    valuesOf({values, words: ['db --password "$PW" --token $(cat t)'], configurations: ['auth {', 'users:']}),
  ).toEqual([])
})
