import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {until} from '../helpers/nodes.ts'
import {noneLeft} from '../helpers/processes.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {home, report, tmp, verifyUntil} from './interrupted.setup.ts'

describe('verify recovery, interrupted in any phase', {timeout: 240_000}, () => {
  type Phase = [phase: string, when: (printed: string) => boolean, step: number | undefined]
  const after = (step: number) => (printed: string) => new RegExp(`^PASS +${step} `, 'm').test(printed)
  const STARTING: Phase = ['while the cluster starts', () => true, undefined]
  const IN_STEP_1: Phase = ['in step 1', printed => printed !== '', undefined]
  const LATER = [2, 3, 4].map((step): Phase => [`in step ${step}`, after(step - 1), step])

  it.each(
    sized({ci: [IN_STEP_1], long: [STARTING, ...sampled(LATER)]}),
  )('%s: exit 130, one line, the report marked, nothing left', async (_, when, step) => {
    const done = await verifyUntil(when, child => child.kill('SIGINT'))
    expect(done.code, done.stdout + done.stderr).toBe(130)
    expect(done.stderr).toMatch(/^.* ~\/.*report\.html\n$/)
    expect(report()).toMatchObject({interrupted: true, exitCode: 130, ...(step ? {interruptedIn: step} : {})})
    expect(readFileSync(join(home.runs, 'latest/report.md'), 'utf8')).toMatch(/^# recovery: INTERRUPTED/)
  })

  it.each(
    sized({ci: [STARTING], long: [LATER[0]]}),
  )('kill -9 of verify %s: the scratch cluster goes by itself', async (_, when) => {
    const done = await verifyUntil(when, child => child.kill('SIGKILL'))
    expect(done.signal).toBe('SIGKILL')
    await noneLeft(home.dir)
    await until(async () => (readdirSync(tmp).some(name => name.startsWith('chronik-scratch')) ? undefined : true), {
      what: 'the scratch folder gone',
      withinMs: 15_000,
    })
  })
})
