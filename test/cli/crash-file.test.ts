import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it, onTestFinished, vi} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {reported} from '../../src/cli/errors.ts'
import {tempDir} from '../helpers/temp-dir.ts'

it('crash.txt has the command line and the stack, without secrets', () => {
  const state = tempDir()
  const {argv} = process
  onTestFinished(() => {
    process.argv = argv
  })
  vi.stubEnv('XDG_STATE_HOME', state)
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  process.argv = ['node', 'chronik', 'verify', '--set', 'jetstream.ek=LEAK-ek', '--', 'redis://:LEAK-url@db']
  expect(reported(new TypeError('cannot use LEAK-ek'), process.argv)).toBe(EXIT.bug)
  const text = readFileSync(join(state, 'chronik', 'runs', 'crash.txt'), 'utf8')
  expect(text).toContain('verify --set jetstream.ek=[redacted] -- redis://:[redacted]@db')
  expect(text + write.mock.calls.join()).not.toContain('LEAK')
})
