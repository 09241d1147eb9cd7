import {deepStrictEqual} from 'node:assert'
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {ALL_SCENARIOS} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {checkedSchedule} from '../../../src/broker/sim/schedule-file.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {sized} from '../../helpers/sized.ts'

const kill = {atMs: 100, do: 'kill', who: 1, downMs: 5}
const schedule = {...generate({seed: 1, forMs: 1_000, nodes: 3}), list: [kill]}

describe('a schedule that is read from a file', () => {
  it('is taken as it was written: those of every scenario, and those of the regressions', () => {
    const folder = join(projectRoot, 'test/broker/sim/regressions')
    const written = readdirSync(folder).map(name => JSON.parse(readFileSync(join(folder, name), 'utf8')))
    for (const scenario of ALL_SCENARIOS)
      for (const options of sized({ci: [{seed: 1, forMs: 3_000}], long: [{seed: 1}, {seed: 2}]}))
        written.push(JSON.parse(JSON.stringify(generate({...options, scenario}))))
    for (const one of written) deepStrictEqual(checkedSchedule(one), one)
  })

  it.each([
    ['a fault that does not exist', {list: [{...kill, do: 'klil'}]}, /^list\[0\]\.do.*"klil"/],
    ['a key that does not exist', {list: [kill, {...kill, downMS: 1}]}, /^list\[1\] \(kill\).*"downMS"/],
    ['a node that does not exist', {list: [{...kill, who: 7}]}, /^list\[0\] \(kill\)\.who.* 3/],
    ['a key that is missing', {list: [{atMs: 1, do: 'stop', who: 1}]}, /^list\[0\] \(stop\)\.downMs/],
    [
      'a topic name that no broker accepts',
      {topics: [{topic: ' a ', partitions: 1, replicationFactor: 3}]},
      /^topics\[0\]\.topic.*" a "/,
    ],
    ['no end', {forMs: undefined}, /forMs/],
    ['a setting that does not exist', {settings: {'segment.byte': 1}}, /settings.*"segment.byte"/],
    ['another file', {format: undefined}, /schedule/],
  ])('with %s it is refused by entry and key', (_, wrong, named) => {
    expect(checkedSchedule({...schedule, ...wrong})).toMatchObject({text: expect.stringMatching(named)})
  })
})
