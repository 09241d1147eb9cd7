import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import {DEFAULT_SETTINGS} from '../../../src/base/contracts/node-config.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {Controller} from '../../../src/cluster/supervisor/controller.ts'
import type {Undo} from '../../../src/cluster/supervisor/faults/list.ts'
import type {ClusterSpec} from '../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../src/cluster/supervisor/processes/node-handle.ts'
import {onEach} from '../../../src/cluster/supervisor/verbs/verb.ts'
import {embedded} from '../../../src/engines/built-in.ts'
import {until} from '../../helpers/nodes.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const me = {name: 'test', pid: 7}
const spec: ClusterSpec = {
  formatVersion: 1,
  name: 'default',
  clusterId: '0'.repeat(32),
  engine: 'embedded',
  seed: '1',
  secret: '',
  createdWallMs: 0,
  nodes: [],
  settings: DEFAULT_SETTINGS,
}

let dir: string
let controller: Controller
beforeEach(() => {
  dir = tempDir()
  const engine = {engine: embedded, cluster: {dir, options: {}}}
  controller = new Controller(spec, dir, [], engine, new Journal(dir), new SeededRandom(1))
})
afterEach(() => {
  controller.faults.end('the test is over')
})

/** An order that has its turn until it is let go. */
async function busy(): Promise<() => void> {
  let end: (() => void) | undefined
  void controller.inTurn(
    () =>
      new Promise<void>(resolve => {
        end = resolve
      }),
  )
  return until(async () => end, {what: 'its turn', withinMs: 5_000})
}

const texts = (): string[] => controller.journal.from(1).map(e => e.text)

function expiring(undo: Undo): void {
  const fault = controller.faults.begin({kind: 'partition', what: 'n1 | n2 n3', nodes: [1], forMs: 20}, me, () => undo)
  controller.faults.proven(fault, 'nothing passes')
}

describe('orders', () => {
  it('a cut ends when its time is over, also while an order waits for what only its end brings', async () => {
    const heal = vi.spyOn(controller.network, 'heal').mockImplementation(async fault => {
      controller.faults.healed(fault, 'reached again')
      return {fact: 'healed', name: fault.name, how: 'reached again'}
    })
    const end = await busy()
    expiring({release: {fault: 'f1', links: [], clientsIn: [], clientsOut: []}})
    await until(async () => heal.mock.calls.length > 0, {what: 'it is healed', withinMs: 5_000})
    end()
    expect(controller.faults.all()).toEqual([])
  })

  it('a fault whose end a paused node cannot be told is ended when it can, and the journal is not filled with that', async () => {
    const heal = vi.spyOn(controller.inside, 'heal').mockImplementation(async fault => {
      if (heal.mock.calls.length < 3) throw new Error('n1 is paused')
      controller.faults.healed(fault, 'as it was')
      return {fact: 'healed', name: fault.name, how: 'as it was'}
    })
    expiring({inside: {call: 'clock', byMs: 5}})
    await until(async () => controller.faults.all().length === 0, {what: 'it is healed', withinMs: 20_000})
    expect(texts().filter(t => t.includes('n1 is paused'))).toHaveLength(1)
  })

  it('heal undoes what can be undone, and then says what could not', async () => {
    vi.spyOn(controller.inside, 'heal').mockRejectedValue(new Error('n1 does not respond'))
    const healed = vi.spyOn(controller.network, 'heal').mockResolvedValue({fact: 'healed', name: 'f2', how: ''})
    const {faults} = controller
    faults.begin({kind: 'clock', what: 'n1', nodes: [1]}, me, () => ({inside: {call: 'clock', byMs: 5}}))
    const hold = {fault: 'f2', links: [], clientsIn: [], clientsOut: []}
    faults.begin({kind: 'partition', what: 'n1 | n2', nodes: [1]}, me, () => ({release: hold}))
    await expect(controller.act({do: 'heal'}, me, () => undefined)).rejects.toThrow('n1 does not respond')
    expect(healed).toHaveBeenCalledOnce()
  })

  it('an order that still waits for its turn when who gave it is gone is not carried out', async () => {
    const end = await busy()
    const gone = new AbortController()
    const ordered = controller.act({do: 'mark', text: 'too late'}, me, () => undefined, gone.signal)
    gone.abort()
    end()
    await expect(ordered).rejects.toMatchObject({code: 'CHRONIK_GIVEN_UP'})
    expect(texts()).toEqual([])
  })

  it('an order to several nodes is over when it is over on each, also when it fails on one', async () => {
    let isDone = false
    const nodes = [1, 2].map(node => ({config: {node}}) as NodeHandle)
    const failing = onEach(nodes, async ({config: {node}}) => {
      if (node === 1) throw new Error('n1 does not start')
      await new Promise(resolve => setTimeout(resolve, 20))
      isDone = true
      return {effect: {node, outcome: 'applied', effect: 'started'}, facts: []}
    })
    await expect(failing).rejects.toThrow('n1 does not start')
    expect(isDone).toBe(true)
  })

  it('no node is started any more when the cluster is taken down', async () => {
    const start = vi.fn()
    await controller.end('kill', 'the test')
    const n1 = {config: {node: 1, dataDir: dir}, running: false, start} as unknown as NodeHandle
    await expect(controller.boot(n1)).rejects.toMatchObject({code: 'CHRONIK_NOT_UP'})
    expect(start).not.toHaveBeenCalled()
  })
})
