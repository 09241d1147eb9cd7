import {join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import {UsageError} from '../../src/base/errors.ts'
import {packageRoot} from '../../src/base/package-root.ts'
import {reported} from '../../src/cli/errors.ts'
import {invocationOf, withInvocation} from '../../src/cli/invocation.ts'

it.each([
  ['chronik start 1 -c k', 'npx chronik start 1 -c k'],
  ['chronik cluster down && chronik cluster up', 'npx chronik cluster down && npx chronik cluster up'],
  ["chronik verify './my chronik lab.ts'", "npx chronik verify './my chronik lab.ts'"],
  ['npx chronik start 3', 'npx chronik start 3'],
  ['npm run build', 'npm run build'],
])('spells only the program name of %s', (command, spelled) => {
  expect(withInvocation(command, 'npx chronik')).toBe(spelled)
})

it('an error keeps its message; only its next command is spelled', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const message = 'chronik cannot read format version 2; this chronik reads 1'
  reported(new UsageError(message, 'chronik doctor'), ['--json'])
  expect(JSON.parse(String(write.mock.calls[0][0])).error).toMatchObject({
    message,
    next: withInvocation('chronik doctor'),
  })
})

describe('how a user calls chronik', () => {
  const root = packageRoot()
  const script = join(root, 'bin', 'run.js')

  it('by its file where nothing else works: npx would look for a package of that name', () => {
    expect(invocationOf(script, {PATH: '/nowhere'}, root)).toBe('node bin/run.js')
    expect(invocationOf(script, {PATH: '/nowhere'}, '/')).toBe(`node ${script.slice(1)}`)
  })

  it('by npx when it was called so', () => {
    expect(invocationOf(script, {PATH: '/nowhere', npm_command: 'exec'}, root)).toBe('npx chronik')
  })

  it('by its name when that is installed', () => {
    expect(invocationOf('/usr/local/bin/chronik', {PATH: '/nowhere'}, '/')).toBe('chronik')
  })
})
