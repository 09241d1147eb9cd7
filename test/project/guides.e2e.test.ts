import {spawnSync} from 'node:child_process'
import {beforeEach, describe, expect, it} from 'vitest'
import {hasPseudoTerminal} from '../helpers/pseudo-terminal.ts'
import {TRANSCRIPT_COLUMNS} from '../helpers/transcripts.ts'
import {follow, isLinux, masked} from './guides.setup.ts'

function hasGitWithFsync(): boolean {
  const [major, minor] = spawnSync('git', ['--version'], {encoding: 'utf8'}).stdout?.match(/\d+/g)?.map(Number) ?? []
  return major > 2 || (major === 2 && minor >= 36)
}

it('compares the words of a line that a longer number has wrapped', () => {
  const fullLine = `9 ${'x'.repeat(TRANSCRIPT_COLUMNS - 7)} tail\n`
  const wrapped = fullLine.replace('9', '10').replace(' tail', '\ntail')
  expect(masked(wrapped)).toBe(masked(fullLine))
  expect(masked(wrapped.replace('tail', 'head'))).not.toBe(masked(fullLine))
  expect(masked('no torn\ntail\n')).not.toBe(masked('no torn tail\n'))
})

describe('guides', {timeout: 900_000}, () => {
  beforeEach(({skip}) => skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal'))
  it('README.md: Git', async ({skip}) => {
    skip(!isLinux || !hasGitWithFsync(), 'needs Linux and Git 2.36')
    await follow('README.md', {headings: ['Test a library or a script']})
  })
  it('break-a-cluster.md', () => follow('docs/break-a-cluster.md'))
  it.runIf(isLinux)('your-program.md: a script', () =>
    follow('docs/your-program.md', {headings: ['A script or a tool', 'Fix the bug and keep the test']}),
  )
})
