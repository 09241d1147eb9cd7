// Each of Raft's events in the crash search finds a mistake that is planted in a small server, and passes without it.
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {type Harm, RAFT_EVENTS, type RaftEvent} from '../../src/contracts/crash-search.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {verifyIn} from '../helpers/crash-points.ts'

/** A replica that differs shows as wrong data, or as a loss if it becomes the leader. */
const PLANTED: Record<RaftEvent, {mistake: string; harms: Harm[]}> = {
  vote: {mistake: 'vote-not-synced', harms: ['forgotten-vote']},
  snapshot: {mistake: 'snapshot-not-synced', harms: ['exit']},
  'log conflict': {mistake: 'keep-conflicting-entries', harms: ['wrong-data', 'loss']},
  'paused leader': {mistake: 'read-without-quorum', harms: ['wrong-data']},
  'returning leader': {mistake: 'keep-waiting-writes', harms: ['loss']},
  'correlated crash': {mistake: 'follower-does-not-sync', harms: ['loss']},
  'absent follower': {mistake: 'snapshot-since-start', harms: ['wrong-data', 'loss']},
}
const CASES: Array<[RaftEvent, engine: string]> = [
  ...RAFT_EVENTS.map((event): [RaftEvent, string] => [event, 'with-snapshots']),
  ['vote', 'without-indexes'],
  ['snapshot', 'denies-snapshots'],
]

const home = new Home()
afterAll(() => home.remove(), 60_000)

function fileOf(engine: string): string {
  return join(projectRoot, 'test/engines/raft-server', `${engine}.ts`)
}

/** Searches only the script of this event, so that no other can find the mistake. */
function search(event: RaftEvent, engine: string, ...flags: string[]): ReturnType<typeof verifyIn> {
  const source = `import {lab} from 'chronik/lab'
export default lab({name: 'event', proves: 'It recovers.', damages: true}, async ({cluster, crashStates}) => {
  await cluster.act({do: 'kill', who: {role: 'all'}, timeoutMs: 0})
  await crashStates.check({script: '${event}'})
})
`
  writeFileSync(join(home.dir, 'event.ts'), source)
  return verifyIn(home, './event.ts', '--engine', fileOf(engine), '--fail-fast', ...flags)
}

describe.runIf(process.platform === 'linux')("Raft's events", {timeout: 900_000}, () => {
  it.each(CASES)('%s finds its mistake in the server %s', async (event, engine) => {
    const {mistake, harms} = PLANTED[event]
    const {code, bugs, stdout} = await search(event, engine, '--set', `mistake=${mistake}`)
    const bug = {harm: expect.toBeOneOf(harms), selector: {script: event}}
    expect({code, bugs}, stdout).toMatchObject({code: 1, bugs: [bug]})
  })

  // A search of one script also tries all its sites, so one whole search has fewer states than seven of those.
  it('are all reached on the correct server, which passes', async () => {
    const {code, coverage, stdout} = await verifyIn(home, 'crash-points', '--engine', fileOf('with-snapshots'))
    const reached = coverage?.events?.flatMap(({name, isReached}) => (isReached ? name : []))
    expect({code, reached: new Set(reached)}, stdout).toEqual({code: 0, reached: new Set(RAFT_EVENTS)})
  })

  it('vote passes on the correct server without indexes', async () => {
    const {code, coverage, stdout} = await search('vote', 'without-indexes')
    expect({code, events: coverage?.events}, stdout).toMatchObject({code: 0, events: [{name: 'vote', isReached: true}]})
  })
})
