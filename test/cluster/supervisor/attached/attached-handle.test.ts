import {beforeEach, describe, expect, it} from 'vitest'
import type {AttachedOptions} from '../../../../src/base/contracts/attached.ts'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import type {GroupChange, NodeLive} from '../../../../src/base/contracts/node-state.ts'
import {METADATA_GROUP} from '../../../../src/base/ids.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import {attachedConfigs, attachedSpec} from '../../../../src/cluster/supervisor/attached/attached.ts'
import {Controller} from '../../../../src/cluster/supervisor/controller.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {AttachedEngine} from '../../../../src/engines/engine.ts'
import {IncarnationReporter} from '../../../../src/engines/incarnation-reporter.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const BY = {name: 'test', pid: 1}
const OPTIONS: AttachedOptions = {
  runs: 'embedded',
  nodes: [{node: 1, host: '127.0.0.1', port: 1}],
  exec: {pause: 'stop it', resume: 'let it go on'},
  cwd: '/',
}

interface Scripted {
  engine: AttachedEngine
  vanish(how: string): void
  /** What its watcher sees of it: all of it, or a change. */
  took(live: NodeLive): void
  changed(change: GroupChange): void
  /** What it answers when it is asked. */
  answer: NodeLive | undefined
}

/** A node that answers until it is told to vanish, and whose commands all succeed. */
function engine(): Scripted {
  let vanish: (how: string) => void = () => undefined
  let took: (live: NodeLive) => void = () => undefined
  let changed: (change: GroupChange) => void = () => undefined
  let lives = 0
  const node: Scripted = {
    vanish: how => vanish(how),
    took: live => took(live),
    changed: change => changed(change),
    answer: undefined,
    engine: {
      name: 'attached',
      monitor: (_node, incarnation) => {
        took = incarnation.reportState
        changed = incarnation.changed
        return {
          source: 'kafka',
          // The one life that there is.
          ready: lives++ === 0 ? Promise.resolve(READY) : new Promise(() => undefined),
          gone: new Promise(resolve => {
            vanish = resolve
          }),
          watch: async () => undefined,
          ask: async () => {
            if (node.answer) took(node.answer)
            return node.answer
          },
          close: () => undefined,
        }
      },
      run: async (_verb, _node, _cluster) => ({code: 0, output: '', ms: 1, command: 'x'}),
    },
  }
  return node
}
const READY = {ready: {pid: 0, incarnation: 'a', kafkaPort: 1, raftPort: 0, controlPath: ''}}

describe('a node that the lab did not start', () => {
  let dir: string
  beforeEach(() => {
    dir = tempDir()
  })

  it('a pause ends with the node: nothing is in force on one that answers no more', async () => {
    const {engine: attached, vanish} = engine()
    const spec = attachedSpec('seen', OPTIONS)
    const journal = new Journal(dir)
    const cluster = {dir, options: {attached: OPTIONS}}
    const configs = attachedConfigs(dir, spec, OPTIONS)
    const controller = new Controller(spec, dir, configs, {engine: attached, cluster}, journal, new SeededRandom('a'))
    await controller.startAll(() => undefined)
    await controller.act({do: 'pause', who: {nodes: [1]}}, BY, () => undefined)
    expect(controller.snapshot().faults).toMatchObject([{kind: 'pause', nodes: [1], state: 'in force'}])
    vanish('its connection was lost')
    await controller.until(() => (controller.node(1).running ? undefined : true), 5_000)
    expect(controller.snapshot().faults).toEqual([])
    expect(
      journal
        .from(0)
        .filter(({kind}) => kind === 'healed')
        .map(({text}) => text),
    ).toMatchInlineSnapshot(`
      [
        "f1 pause n1 by its command: it stopped responding",
      ]
    `)
    await controller.end('stop', 'the test is over')
  })

  it('how far it is ends a wait for that, though its role and term stay as they are', async () => {
    const {engine: attached, took} = engine()
    const spec = attachedSpec('seen', OPTIONS)
    const cluster = {dir, options: {attached: OPTIONS}}
    const configs = attachedConfigs(dir, spec, OPTIONS)
    const journal = new Journal(dir)
    const controller = new Controller(spec, dir, configs, {engine: attached, cluster}, journal, new SeededRandom('a'))
    await controller.startAll(() => undefined)
    const turn = (): Promise<void> => new Promise(resolve => void setImmediate(() => setImmediate(resolve)))
    took(follower(4))
    await turn()
    let looks = 0
    const waiting = controller.until(() => {
      looks++
      return (controller.node(1).group(METADATA_GROUP)?.synced ?? 0) >= 5 ? true : undefined
    }, 5_000)
    took(follower(4))
    await turn()
    expect(looks).toBe(1)
    took(follower(5))
    expect(await waiting).toBe(true)
    await controller.end('stop', 'the test is over')
  })

  it('who leads a group that was made after the node had told all its groups is learnt from the news of it', async () => {
    const node = engine()
    const spec = attachedSpec('seen', OPTIONS)
    const cluster = {dir, options: {attached: OPTIONS}}
    const configs = attachedConfigs(dir, spec, OPTIONS)
    const journal = new Journal(dir)
    const controller = new Controller(
      spec,
      dir,
      configs,
      {engine: node.engine, cluster},
      journal,
      new SeededRandom('a'),
    )
    await controller.startAll(() => undefined)
    const before = follower(4)
    node.took(before)
    const orders = {...before.groups[0], group: 'orders/0', role: 'leader' as const, leader: 1}
    node.answer = {...before, groups: [...before.groups, orders]}
    node.changed({...orders, sequence: 9, monotonicMs: 0, wallMs: 0})
    const leader = await controller.until(() => controller.leader('orders/0'), 5_000)
    expect(leader?.node.config.node).toBe(1)
    await controller.end('stop', 'the test is over')
  })
})

function follower(synced: number): NodeLive {
  const incarnation = new IncarnationReporter(
    attachedConfigs('/', attachedSpec('seen', OPTIONS), OPTIONS)[0] as NodeConfig,
    {
      pid: 0,
      logFile: '',
      logFrom: 0,
      reportState: () => undefined,
      changed: () => undefined,
    },
  )
  const at = {commit: synced, applied: synced, firstIndex: 0, lastIndex: synced, synced}
  const live = incarnation.live(
    {group: METADATA_GROUP, role: 'follower', leader: 2, term: 3, voters: [1, 2, 3], serving: false, ...at},
    [],
  )
  return {...live, clusterId: 'the same cluster', incarnation: 'the same process'}
}
