import {expect, it} from 'vitest'
import {FORMER_NAMES, findCheck, releasedName} from '../../src/checks/definitions/index.ts'
import {inProtocolForm, timeoutOf} from '../../src/cluster/faults/action-timeout.ts'
import {requestOf} from '../../src/cluster/supervisor/request.ts'

it('a check is found by its former name, which stored keys keep', () => {
  expect(['nobody-died-alone', 'no-unexpected-exit', 'P5'].map(name => findCheck(name)?.id)).toEqual(['P5', 'P5', 'P5'])
  for (const former of Object.keys(FORMER_NAMES)) expect(releasedName(findCheck(former)?.id ?? '')).toBe(former)
  expect([releasedName('H1'), releasedName('H')]).toEqual(['no-lost-write', undefined])
})

it.each(['kill', 'start', 'restart'])('%s takes its timeout under both names, and sends the released one', name => {
  for (const field of ['timeoutMs', 'patienceMs']) {
    const action = {do: name, who: {nodes: [1]}, [field]: 0}
    expect(timeoutOf(action)).toBe(0)
    expect(inProtocolForm(action)).toStrictEqual({do: name, who: {nodes: [1]}, patienceMs: 0})
    expect(requestOf(JSON.stringify({id: 1, call: 'act', action}))).toMatchObject({action})
  }
})
