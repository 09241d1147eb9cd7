// For each of Raft's events, the mistake in test/servers/raft-server that its script finds.
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect} from 'vitest'
import type {Harm, RaftEvent} from '../../../src/base/contracts/crash-search.ts'
import {type Home, projectRoot} from '../chronik.ts'
import {verifyIn} from '../crash-points.ts'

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

export function fileOf(engine: string): string {
  return join(projectRoot, 'test/servers/raft-server', `${engine}.ts`)
}

/** Searches only the script of this event, so that no other can find the mistake. */
export function searchEvent(
  home: Home,
  event: RaftEvent,
  engine: string,
  ...flags: string[]
): ReturnType<typeof verifyIn> {
  const source = `import {lab} from 'chronik/lab'
export default lab({name: 'event', proves: 'It recovers.', damages: true, skipsIdleTime: true}, async ({cluster, crashStates}) => {
  await cluster.act({do: 'kill', who: {role: 'all'}, timeoutMs: 0})
  await crashStates.check({script: '${event}'})
})
`
  writeFileSync(join(home.dir, 'event.ts'), source)
  return verifyIn(home, './event.ts', '--engine', fileOf(engine), '--fail-fast', ...flags)
}

export async function expectEventFails(home: Home, event: RaftEvent, engine: string, ...flags: string[]) {
  const {mistake, harms} = PLANTED[event]
  const {code, bugs, stdout} = await searchEvent(home, event, engine, '--set', `mistake=${mistake}`, ...flags)
  const bug = {harm: expect.toBeOneOf(harms), selector: {script: event}}
  expect({code, bugs}, stdout).toMatchObject({code: 1, bugs: [bug]})
}
