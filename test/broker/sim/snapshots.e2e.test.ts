import {describe, expect, it} from 'vitest'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {schedule} from './snapshots.setup.ts'

describe('compacted logs', () => {
  it('sim: a follower behind the compacted log gets the snapshot, catches up, and all start from theirs after a power loss', async () => {
    const installed = new Set<string>()
    let recoveredBehind = 0
    const result = await runSchedule({
      schedule: schedule(1),
      onLog: (incarnation, _level, line) => {
        const said = /^(\S+) installed a snapshot of index/.exec(line)
        if (said) installed.add(`${incarnation.name} ${said[1]}`)
        const recovered = /^Recovered \d+ Raft entries \(index (\d+)-/.exec(line)
        if (recovered && Number(recovered[1]) > 1) recoveredBehind++
      },
    })
    expect(result.violations).toEqual([])
    expect([...installed].some(what => /^n3.*__raft_metadata\/0$/.test(what))).toBe(true)
    expect(recoveredBehind).toBe(3)
  }, 60_000)
})
