import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {withLoggedErrors} from '../../src/app/checks/logged-errors.ts'
import {excerptOf} from '../../src/app/service-log.ts'
import {exitHint} from '../../src/app/start-hints.ts'
import {pass} from '../../src/checks/verdict.ts'
import {failure} from '../helpers/anomalies.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const dir = tempDir()

function excerpt(text: string, from = 0): string[] {
  writeFileSync(join(dir, 'log'), text)
  return excerptOf(join(dir, 'log'), from)
}

it.each([
  [
    'Node.js',
    "throw e\n^\nError: no list\n    at a (a.js:1) {\n  code: 'E',\n  hints: []\n}\nNode.js v20",
    ['Error: no list'],
  ],
  [
    'Java',
    'a.AException: x\n\tat a.B\nCaused by: a.BException: y\n\t... 3 more\n1\n2\nclosed',
    ['Caused by: a.BException: y', 'closed'],
  ],
  ['Python', 'Traceback:\n  File "a.py"\n    env["A"]\nKeyError: \'A\'', ["KeyError: 'A'"]],
  [
    'Go',
    'panic: no list\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:3\nexit status 2',
    ['panic: no list', 'exit status 2'],
  ],
  ['JSON', `{"level":"error","pad":"${'x'.repeat(400)}","msg":"no list"}\n1\n2\n3`, ['error: no list', '3']],
  ['colour', '\u001b[31mFATAL\u001b[0m no list\n1\n2\n3', ['FATAL no list', '3']],
  ['no error', 'failed=0 err=<nil>\n1\n2\n3', ['1', '2', '3']],
])('quotes the error line: %s', (_, log, lines) => {
  expect(excerpt(log)).toEqual(lines)
})

it('does not quote an earlier process', () => {
  expect(excerpt('Error: old\nnew', 11)).toEqual(['new'])
})

it('gives a hint only if something points to it', () => {
  const hint = (logged: string, word = 'a', hasConnected = false) =>
    exitHint({command: [word], extraEnv: {}, instances: 2}, logged, hasConnected)
  expect(hint('listen EADDRINUSE')).toContain('{port}')
  expect(hint('bad port', '{bootstrap}')).toContain('{broker}')
  expect([hint('no list'), hint('no list', '{bootstrap}', true)]).toEqual([undefined, undefined])
})

it('adds logged errors to the first failure only, and none twice', () => {
  const found = {expected: '', seen: '', lines: [{label: '', text: 'a'}]}
  const errors = ['a', 'b'].map(text => ({instance: 1, text}))
  expect(
    withLoggedErrors([pass({...found, occasions: 1}), failure(found), failure(found)], errors).map(
      j => j.lines?.length,
    ),
  ).toEqual([1, 2, 1])
})
