import {expect, it} from 'vitest'
import {impliedSites} from '../../../../../src/search/crash/subjects/cluster/implied-sites.ts'
import {FakeRun} from '../../fake-program.ts'

function traced(phase: string) {
  const run = new FakeRun()
  for (const name of ['1.log', 'id.tmp']) run.open(name)
  run.call('rename', 'id.tmp', {to: 'id'})
  run.acknowledge('v1')
  run.phase(phase)
  run.call('unlink', '1.log')
  return run.end()
}

it.each([
  ['writes', [{file: 'snap', index: 1, term: 1}], [true, false, true, true]],
  ['clean stop', [], [true, false, false, false]],
  ['writes', undefined, [true, false, true]],
])('says which files, removals and snapshots have appeared: %s, %j', (phase, snapshots, expected) => {
  const engine = {contract: {damage: ['*.log', 'snapshots/*']}, definition: {disk: () => ({snapshots})}}
  expect([...impliedSites(engine as never, traced(phase), ['n1']).values()]).toEqual(expected)
})
