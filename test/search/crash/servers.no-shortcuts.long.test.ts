// A speed-up never changes a verdict. With --no-shortcuts, the servers must meet the same assertions that
// the tests of the parts crash-bugs and raft-mistakes make without it. Those already meet each mistake, so a ninth of
// them is enough without --all-cases.
import {afterAll, describe, expect, it} from 'vitest'
import {RAFT_EVENTS} from '../../../src/base/contracts/crash-search.ts'
import {Home} from '../../helpers/chronik.ts'
import {STORE, verifyIn} from '../../helpers/crash-points.ts'
import {expectEventFails} from '../../helpers/planted/raft-server.ts'
import {expectServerFails, SERVER_MISTAKES} from '../../helpers/planted/server.ts'
import {sampled} from '../../helpers/sized.ts'
import {canTrace} from './subjects/programs/search.ts'

const FLAG = '--no-shortcuts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

describe.runIf(canTrace)('a single server', {timeout: 900_000}, () => {
  it('passes without a mistake', async () => {
    const {code, stdout} = await verifyIn(home, 'crash-points', ...STORE, FLAG)
    expect(code, stdout).toBe(0)
  })

  it.each(sampled(sampled(SERVER_MISTAKES)))('fails with %s', async (mode, cause) => {
    await expectServerFails(home, mode, cause, FLAG)
  })
})

describe.runIf(canTrace)('a Raft server', {timeout: 900_000}, () => {
  it.each(sampled(sampled(RAFT_EVENTS)))('fails in the event %s', event =>
    expectEventFails(home, event, 'with-snapshots', FLAG))
})
