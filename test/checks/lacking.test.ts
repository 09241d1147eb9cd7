import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {EvidenceSet} from '../../src/checks/evidence.ts'
import {about, evidence, exit, group, reading, start} from './evidence.ts'

// Of a cluster that the lab did not start less is seen: what could not be seen accuses nobody, and says what it would
// need.
const lacking = {
  disks: 'files (cluster attach --node-dir N=PATH)',
  told: 'a log (cluster attach --node-log N=PATH)',
}

function judged(id: string, parts: Partial<EvidenceSet>, attached = true) {
  const check = CHECKS.get(id)
  if (!check) throw new Error(`no ${id}`)
  return runCheck(check, evidence(parts), attached ? {...about, lacking} : about, '')
}

describe('checks of a cluster that the lab did not start', () => {
  it('evidence that is missing is named with what would give it', () => {
    const parts = {starts: [start(1)], readings: [reading(1)]}
    expect(judged('hard-state-recovered', parts).because).toContain(lacking.disks)
    expect(judged('hard-state-recovered', parts, false).because).not.toContain(lacking.disks)
  })

  it('a node that is 0 behind when last seen is not accused of being late', () => {
    const parts = {starts: [start(1, {caughtUpAtMs: undefined})], readings: [reading(1)]}
    expect(judged('rejoined-and-caught-up', parts, false).result).toBe('fail')
    expect(judged('rejoined-and-caught-up', parts).result).toBe('unknown')
    const behind = {...parts, readings: [reading(1, {groups: [group({synced: 4})]})]}
    expect(judged('rejoined-and-caught-up', behind).result).toBe('fail')
  })

  it('that a node is silent is no proof that it died; that one crashed is', () => {
    const silent = exit(1, {asked: false, silent: true})
    expect(judged('no-unexpected-exit', {exits: [silent]}).result).toBe('unknown')
    expect(judged('no-unexpected-exit', {exits: [silent, exit(2, {asked: false})]}).result).toBe('fail')
  })
})
