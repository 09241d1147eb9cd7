import {readdirSync} from 'node:fs'
import {describe, expect, it} from 'vitest'
import {until} from '../helpers/nodes.ts'
import {noneLeft} from '../helpers/processes.ts'
import {sized} from '../helpers/sized.ts'
import {home, report, tmp, verifyUntil} from './interrupted.setup.ts'

describe('verify recovery, interrupted in any phase', {timeout: 240_000}, () => {
  const PHASES: Array<[phase: string, when: (printed: string) => boolean, words: RegExp, step: number | undefined]> = [
    [
      'while the cluster starts',
      () => true,
      /^Interrupted\. (Startup was cancelled; nothing was left running|Temporary cluster removed, 3 processes stopped)\. /,
      undefined,
    ],
    [
      'in step 1',
      (printed: string) => printed !== '',
      /^Interrupted( in step 1)?\. Temporary cluster removed, \d processes stopped\. /,
      undefined,
    ],
    ['in step 2', (printed: string) => /PASS {2}1/.test(printed), /^Interrupted in step 2\. Temporary cluster/, 2],
    ['in step 3', (printed: string) => /PASS {2}2/.test(printed), /^Interrupted in step 3\. Temporary cluster/, 3],
    [
      'while it reads back',
      (printed: string) => /PASS {2}3/.test(printed),
      /^Interrupted in step 4\. Temporary cluster/,
      4,
    ],
  ]
  const IN_CI = ['while the cluster starts', 'in step 2']
  for (const [phase, when, words, step] of sized({ci: PHASES.filter(([name]) => IN_CI.includes(name)), long: PHASES}))
    it(`${phase}: exit 130, its words, the report marked, nothing left`, async () => {
      const done = await verifyUntil(when, child => child.kill('SIGINT'))
      expect(done.code, done.stdout + done.stderr).toBe(130)
      expect(done.stderr).toMatch(words)
      expect(done.stderr.trimEnd().split('\n')).toHaveLength(1)
      expect(done.stderr).toMatch(/Report \(interrupted\): ~\/.*report\.html\n$/)
      expect(report()).toMatchObject({interrupted: true, exitCode: 130, ...(step ? {interruptedIn: step} : {})})
    })

  it.each([
    ['while the cluster starts', () => true],
    ['in step 2', (printed: string) => /PASS {2}1/.test(printed)],
  ])('kill -9 of verify %s: the scratch cluster goes by itself', async (_, when) => {
    const done = await verifyUntil(when, child => child.kill('SIGKILL'))
    expect(done.signal).toBe('SIGKILL')
    await noneLeft(home.dir)
    await until(async () => (readdirSync(tmp).some(name => name.startsWith('chronik-scratch')) ? undefined : true), {
      what: 'the scratch folder gone',
      withinMs: 15_000,
    })
  })
})
