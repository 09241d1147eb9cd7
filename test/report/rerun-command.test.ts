import {execFileSync} from 'node:child_process'
import {expect, it} from 'vitest'
import {rerunCommand} from '../../src/lab/request.ts'

it('keeps a command of several lines on one, which a shell reads back', () => {
  const run = 'echo \'a\\n\'\necho "$b"'
  const line = rerunCommand({suite: 'crash-points', seed: '1', run})
  const printed = execFileSync('bash', ['-c', `chronik() { printf %s "$3"; }; ${line}`], {encoding: 'utf8'})
  expect([line.includes('\n'), printed]).toEqual([false, run])
})
