// Each of Raft's events in the crash search finds a mistake that is planted in a small server, and passes without it.
import {afterAll, describe, expect, it} from 'vitest'
import {RAFT_EVENTS, type RaftEvent} from '../../../src/base/contracts/crash-search.ts'
import {Home} from '../../helpers/chronik.ts'
import {verifyIn} from '../../helpers/crash-points.ts'
import {expectEventFails, fileOf, searchEvent} from '../../helpers/planted/raft-server.ts'
import {sampled} from '../../helpers/sized.ts'

const CASES: Array<[RaftEvent, engine: string]> = [
  ...RAFT_EVENTS.map((event): [RaftEvent, string] => [event, 'with-snapshots']),
  ['vote', 'without-indexes'],
  ['snapshot', 'denies-snapshots'],
]

const home = new Home()
afterAll(() => home.remove(), 60_000)

describe.runIf(process.platform === 'linux')("Raft's events", {timeout: 900_000}, () => {
  it.each(sampled(CASES))('%s finds its mistake in the server %s', (event, engine) =>
    expectEventFails(home, event, engine))

  // A search of one script also tries all its sites, so one whole search has fewer states than seven of those.
  it('are all reached on the correct server, which passes', async () => {
    const {code, coverage, stdout} = await verifyIn(home, 'crash-points', '--engine', fileOf('with-snapshots'))
    const reached = coverage?.events?.flatMap(({name, isReached}) => (isReached ? name : []))
    expect({code, reached: new Set(reached)}, stdout).toEqual({code: 0, reached: new Set(RAFT_EVENTS)})
  })

  it('vote passes on the correct server without indexes', async () => {
    const {code, coverage, stdout} = await searchEvent(home, 'vote', 'without-indexes')
    expect({code, events: coverage?.events}, stdout).toMatchObject({code: 0, events: [{name: 'vote', isReached: true}]})
  })
})
