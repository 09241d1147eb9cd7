import {expect, it} from 'vitest'
import {EXIT} from '../../../src/base/errors.ts'
import {faultKinds} from '../../../src/broker/sim/aimed-scenarios.ts'
import {ACTIONS, FAULTS, parseFaults} from '../../../src/cluster/faults/catalogue.ts'

it('names are unique', () => {
  for (const names of [ACTIONS.map(a => a.name), FAULTS.map(f => f.name)]) expect(names).toEqual([...new Set(names)])
})

it('--faults keeps its order, and resolves default', () => {
  expect(parseFaults('disk,partition,default,', ['kill', 'partition'])).toEqual(['disk', 'partition', 'kill'])
  for (const list of ['', 'kil', 'heal', 'constructor'])
    expect(() => parseFaults(list, [])).toThrow(expect.objectContaining({exitCode: EXIT.usage}))
})

it('the simulator has the faults that the catalogue maps to', () => {
  expect(faultKinds()).toEqual(expect.arrayContaining(FAULTS.flatMap(fault => fault.simulated ?? [])))
})
