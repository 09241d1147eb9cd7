import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {readEvidence} from '../../src/lab/evidence/stored-evidence.ts'
import {suiteHostOf} from '../helpers/processes.ts'
import {home, report, verifyUntil} from './interrupted.setup.ts'

describe('verify recovery, interrupted in any phase', {timeout: 240_000}, () => {
  it('while the report is written: the verdict stands, or the report says interrupted', async () => {
    const done = await verifyUntil(
      printed => /PASS {2}4/.test(printed),
      child => child.kill('SIGTERM'),
    )
    expect([0, 130]).toContain(done.code)
    expect(report().exitCode).toBe(done.code)
  })

  it('a second Ctrl-C ends it at once', async () => {
    const done = await verifyUntil(
      printed => /PASS {2}2/.test(printed),
      child => {
        child.kill('SIGINT')
        setTimeout(() => child.kill('SIGINT'), 20)
      },
    )
    expect(done.code).toBe(130)
    expect(report()).toMatchObject({interrupted: true, interruptedIn: 3, exitCode: 130})
  })

  it('kill -9 of the suite host alone: no verdict, nothing left running, and the report tells its story', async () => {
    const done = await verifyUntil(
      printed => /PASS {2}1/.test(printed),
      child => process.kill(suiteHostOf(child), 'SIGKILL'),
    )
    expect(done.code, done.stderr).toBe(3)
    expect(report().error.code).toBe('CHRONIK_HOST_KILLED')
    const run = join(home.runs, 'latest')
    const {evidence, judged} = readEvidence(run) ?? {}
    expect(evidence?.events.map(e => e.text).join()).toMatch(/n\d kill SIGKILL/)
    expect([evidence?.starts.length, judged?.length]).toEqual([1, 5])
    expect(readFileSync(join(run, 'report.html'), 'utf8')).toMatch(/"role":"down"/)
  })
})
