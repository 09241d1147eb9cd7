import {expect, it, vi} from 'vitest'
import type {NodeConfig} from '../../src/base/contracts/node-config.ts'
import type {GroupState} from '../../src/base/contracts/node-state.ts'
import type {Incarnation} from '../../src/engines/engine.ts'
import {IncarnationReporter} from '../../src/engines/incarnation-reporter.ts'

it('a change has the fsynced term and the last term that a monitor reports', () => {
  const changed = vi.fn()
  const reporter = new IncarnationReporter({node: 1} as NodeConfig, {changed} as unknown as Incarnation)
  const terms = {term: 5, syncedTerm: 4, lastTerm: 3}
  reporter.watch()
  reporter.changed(terms as GroupState)
  expect(changed.mock.calls).toMatchObject([[terms]])
})
