import {describe, expect, it} from 'vitest'
import {judgeVisits, type Visit} from '../../src/verify/visits.ts'

const BUSY = 'this machine is busy: it gave 20 % of 9.0 s'
const visit = (wrong: string | undefined, busy?: string): Visit => ({right: 7, wrong, busy})

describe('the visits of a scene', () => {
  it('pass when one is right, and tell what went wrong before', () => {
    expect(judgeVisits([visit(undefined)])).toMatchObject({result: 'pass', seen: '7 answers'})
    expect(judgeVisits([visit('a heartbeat: 25; right is 0'), visit(undefined)])).toMatchObject({
      result: 'pass',
      seen: '7 answers, at visit 2; before that a heartbeat: 25; right is 0',
    })
  })

  it('fail when each went wrong at the same question, however busy the machine was', () => {
    const visits = [1, 2, 3].map(n => visit(`visited-${n} by n${n}: 3; right is 0`, BUSY))
    expect(judgeVisits(visits)).toMatchObject({result: 'fail', seen: 'visited-1 by n1: 3; right is 0'})
  })

  it('that went wrong at several questions fail on a quiet machine, and are unknown on a busy one', () => {
    const [one, other] = [visit('a commit: 16; right is 0'), visit('a heartbeat: 25; right is 0')]
    const quiet = judgeVisits([one, other, one])
    expect([quiet.result, ...quiet.lines.map(line => line.text)]).toEqual(['fail', one.wrong, other.wrong, one.wrong])
    expect(judgeVisits([one, {...other, busy: BUSY}, one]).result).toBe('unknown')
  })
})
