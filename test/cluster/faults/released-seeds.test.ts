// A released seed must keep drawing the same faults. The expected values were recorded with release 0.2.0.
import {createHash} from 'node:crypto'
import {describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import type {FaultName} from '../../../src/cluster/faults/catalogue.ts'
import {actionToCommand} from '../../../src/cluster/faults/catalogue.ts'
import {CHAOS_FAULTS as CHAOS, drawNemesis} from '../../../src/cluster/faults/nemesis.ts'
import {describeSchedule} from '../../../src/run/explore/describe.ts'
import {drawTestCase} from '../../../src/run/explore/generate.ts'
import type {Subject} from '../../../src/run/explore/runner.ts'
import {searchSpace} from '../../../src/run/explore/space.ts'

const USUAL: FaultName[] = ['kill', 'pause', 'partition', 'link']

const digest = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16)

describe('released seeds', () => {
  it('of nemesis', () => {
    const drawn = (seed: string, faults: readonly FaultName[], nodes: number[], lacks = {}): string[] => {
      const steps = drawNemesis({faults, everyMs: 3_000, forMs: 300_000}, seed, nodes, lacks)
      const lines = steps.map(({action, atMs}) => `${atMs} ${actionToCommand(action)}`)
      return [...lines.slice(0, 5), digest(lines)]
    }
    expect({
      command: drawn('7f3a91', USUAL, [1, 2, 3]),
      'command, reordered': drawn('7f', ['disk', 'kill', 'clock'], [1, 2, 3, 4, 5]),
      chaos: drawn('5eed', CHAOS, [1, 2, 3]),
      'chaos, external broker': drawn('1', CHAOS, [1, 2, 3], {clock: 'no', disk: 'no', 'client-links': 'no'}),
      'chaos, one node': drawn('c0ffee', CHAOS, [1], {peers: 'no'}),
    }).toMatchSnapshot()
  })

  it('of explore', () => {
    const drawn = (subject: Partial<Subject>, faults: string): string[] => {
      const space = searchSpace({options: {}, who: {name: 'test', pid: 1}, ...subject}, faults)
      const cases = Array.from({length: 100}, (_, run) => drawTestCase(space, new SeededRandom(`5eed run ${run}`)))
      return [...describeSchedule(cases[0]).slice(0, 4), digest(cases), digest(cases.map(describeSchedule))]
    }
    expect({
      embedded: drawn({}, 'default'),
      'one node': drawn({options: {nodes: 1}}, 'default'),
      'five nodes, with damage': drawn({options: {nodes: 5}}, 'wipe,default,corrupt'),
      kafka: drawn({engine: 'kafka'}, 'default'),
      'kafka, power loss': drawn({engine: 'kafka'}, 'power-loss-many,partition,kill'),
      nats: drawn({engine: 'nats'}, 'default'),
      degradations: drawn({}, 'disk,link,clock'),
    }).toMatchSnapshot()
  })
})
