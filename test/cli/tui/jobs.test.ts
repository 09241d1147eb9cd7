import {expect, it, vi} from 'vitest'
import type {JournalEvent} from '../../../src/base/contracts/journal.ts'
import type {Connection} from '../../../src/cli/tui/connection.ts'
import type {Host} from '../../../src/cli/tui/host.ts'
import {Jobs} from '../../../src/cli/tui/jobs.ts'

/** Each child has the pid 7, and runs until `exit` is called. */
function dashboard() {
  const started: string[] = []
  let exit = (): void => undefined
  const run: Host['run'] = words => {
    started.push(words[0])
    return {pid: 7, end() {}, done: new Promise(resolve => (exit = () => resolve({ok: true, last: ''})))}
  }
  const act = async (action: {do: string}) => started.push(action.do) && {facts: [], lines: []}
  const jobs = new Jobs({run} as Host, {client: {act}} as unknown as Connection, () => undefined)
  const heal = () => jobs.perform({effect: 'act', id: 2, action: {do: 'heal'}})
  return {jobs, started, heal, exit: () => exit()}
}

const event = (text: string) => ({text}) as JournalEvent

it.each(['inject', 'run'] as const)('a key waits until the supervisor has an earlier fault (%s)', effect => {
  const {jobs, started, heal} = dashboard()
  jobs.perform({effect, id: 1, words: ['partition', '1']})
  heal()
  jobs.journalled(event('n2 kill by chronik kill (pid 77)'))
  expect(started).toEqual(['partition'])
  jobs.journalled(event('n1 cut off by chronik partition (pid 7) [p1]'))
  expect(started).toEqual(['partition', 'heal'])
})

it('a key does not wait for a fault that was refused', async () => {
  const {jobs, started, heal, exit} = dashboard()
  jobs.perform({effect: 'inject', id: 1, words: ['partition', '9']})
  heal()
  exit()
  await vi.waitFor(() => expect(started).toEqual(['partition', 'heal']))
})

it('a key does not wait for a command that is no fault', () => {
  const {jobs, started, heal} = dashboard()
  jobs.perform({effect: 'run', id: 1, words: ['consume', 'orders']})
  heal()
  expect(started).toEqual(['consume', 'heal'])
})
