import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {packageRoot} from '../../src/base/package-root.ts'
import {calledBy, withInvocation} from '../../src/cli/spelling.ts'

it('commands are spelled as they work in this terminal; what another chronik has spelled stays', () => {
  expect(withInvocation('Try: chronik start 1 -c k', 'npx chronik')).toBe('Try: npx chronik start 1 -c k')
  expect(withInvocation('chronik start', 'npx chronik')).toBe('npx chronik start')
  expect(withInvocation('exit 3: npx chronik start 3: no answer', 'npx chronik')).toBe(
    'exit 3: npx chronik start 3: no answer',
  )
  expect(withInvocation('chronik start', 'chronik')).toBe('chronik start')
})

describe('how a user calls chronik', () => {
  const root = packageRoot()
  const script = join(root, 'bin', 'run.js')

  it('by its file where nothing else works: npx would look for a package of that name', () => {
    expect(calledBy(script, {PATH: '/nowhere'}, root)).toBe('node bin/run.js')
    expect(calledBy(script, {PATH: '/nowhere'}, '/')).toBe(`node ${script.slice(1)}`)
  })

  it('by npx when it was called so', () => {
    expect(calledBy(script, {PATH: '/nowhere', npm_command: 'exec'}, root)).toBe('npx chronik')
  })

  it('by its name when that is installed', () => {
    expect(calledBy('/usr/local/bin/chronik', {PATH: '/nowhere'}, '/')).toBe('chronik')
  })
})
