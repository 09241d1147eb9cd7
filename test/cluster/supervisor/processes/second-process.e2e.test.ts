import {once} from 'node:events'
import net from 'node:net'
import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import type {AttachedOptions} from '../../../../src/base/contracts/attached.ts'
import type {ActionOutcome} from '../../../../src/base/contracts/fact.ts'
import type {ReadyLine} from '../../../../src/base/contracts/node-config.ts'
import {timeoutClock} from '../../../../src/base/io/node/timeout-clock.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import type {Action} from '../../../../src/cluster/faults/catalogue.ts'
import {attachedConfigs, attachedSpec} from '../../../../src/cluster/supervisor/attached/attached.ts'
import {Controller} from '../../../../src/cluster/supervisor/controller.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {AttachedEngine} from '../../../../src/engines/engine.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const READY: ReadyLine = {ready: {pid: 0, incarnation: 'a', kafkaPort: 1, raftPort: 0, controlPath: ''}}
const NODE = {nodes: [1]}
const HEAL: Action = {do: 'heal', start: true}
const START: Action = {do: 'start', who: NODE}
/** The tests shorten each of the supervisor's polling waits to this. */
const WAIT_MS = 100

/** An attached broker with a real port. The test decides when its monitor sees it appear and vanish. */
class Broker implements AttachedEngine {
  readonly name = 'attached'
  readonly server = net.createServer(socket => socket.resume())
  /** How often its start command has run. */
  starts = 0
  respondsAfterStart = true
  respond: () => void = () => undefined
  vanish: () => void = () => undefined

  monitor: AttachedEngine['monitor'] = () => ({
    source: 'kafka',
    ready: new Promise(resolve => {
      this.respond = () => resolve(READY)
    }),
    gone: new Promise(resolve => {
      this.vanish = () => resolve('no response')
    }),
    watch: async () => undefined,
    ask: async () => undefined,
    close: () => undefined,
  })

  run: AttachedEngine['run'] = async verb => {
    if (verb === 'kill') this.vanish()
    if (verb === 'start') this.starts++
    if (verb === 'start' && this.respondsAfterStart) this.respond()
    return {code: 0, output: '', ms: 1, command: verb}
  }
}

describe('the start command of an attached node', () => {
  let dir: string
  let broker: Broker
  let controller: Controller

  beforeEach(async () => {
    const until = timeoutClock.until.bind(timeoutClock)
    vi.spyOn(timeoutClock, 'until').mockImplementation((fact, wait) => until(fact, {...wait, withinMs: WAIT_MS}))
    dir = tempDir()
    broker = new Broker()
    await once(broker.server.listen(0, '127.0.0.1'), 'listening')
    const {port} = broker.server.address() as net.AddressInfo
    const options: AttachedOptions = {
      runs: 'embedded',
      nodes: [{node: 1, host: '127.0.0.1', port}],
      exec: {kill: 'kill', stop: 'stop', start: 'start'},
      cwd: '/',
    }
    const spec = attachedSpec('seen', options)
    const engine = {engine: broker, cluster: {dir, options: {attached: options}}}
    const configs = attachedConfigs(dir, spec, options)
    controller = new Controller(spec, dir, configs, engine, new Journal(dir), new SeededRandom('a'))
    await controller.startAll(() => undefined)
    broker.respond()
    await untilState('up')
    // The broker reports no Raft state, so a start would wait in vain for it to catch up.
    vi.spyOn(controller, 'hasLostQuorum', 'get').mockReturnValue(true)
  })

  afterEach(async () => {
    await controller.end('stop', 'the test is over')
    broker.server.close()
  })

  function act(action: Action): Promise<ActionOutcome> {
    return controller.act(action, {name: 'test', pid: 1}, () => undefined)
  }

  async function untilState(state: string): Promise<void> {
    await controller.until(() => controller.node(1).state === state || undefined, 5_000)
    expect(controller.node(1).state).toBe(state)
  }

  async function stopResponding(): Promise<void> {
    broker.vanish()
    await untilState('unknown')
  }

  /** The node is killed, and then its start takes longer than the supervisor waits. */
  async function startSlowly(): Promise<void> {
    await act({do: 'kill', who: NODE, forMs: 3_600_000})
    broker.server.close()
    broker.respondsAfterStart = false
    await expect(act(START)).rejects.toMatchObject({code: 'CHRONIK_COMMAND_FAILED'})
    expect(broker.starts).toBe(1)
  }

  it.each<Action>([
    HEAL,
    START,
    {do: 'restart', who: NODE},
  ])('is not run by $do while a silent node holds its port', async action => {
    await stopResponding()
    await expect(act(action)).rejects.toMatchObject({code: 'CHRONIK_RUNNING'})
    expect(broker.starts).toBe(0)
  })

  it('is not needed for a silent node that responds again during the heal', async () => {
    await stopResponding()
    broker.server.once('connection', () => broker.respond())
    expect((await act(HEAL)).did).toMatchObject([{node: 1, outcome: 'unchanged'}])
    expect(broker.starts).toBe(0)
  })

  it('is run for a node that has crashed', async () => {
    broker.server.close()
    await stopResponding()
    expect((await act(HEAL)).did).toMatchObject([{node: 1, effect: 'started'}])
    expect(broker.starts).toBe(1)
  })

  it('is run for a crashed node behind a proxy that accepts connections and closes them', async () => {
    broker.server.on('connection', socket => socket.destroy())
    await stopResponding()
    await act(HEAL)
    expect(broker.starts).toBe(1)
  })

  it('is run for a node that chronik has killed, even if something else holds its port', async () => {
    await act({do: 'kill', who: NODE})
    await act(HEAL)
    expect(broker.starts).toBe(1)
  })

  it('is not repeated by a heal while the node may still be starting', async () => {
    await startSlowly()
    await expect(act(HEAL)).rejects.toMatchObject({code: 'CHRONIK_RUNNING'})
    const faults = controller.faults.all().map(fault => fault.name)
    await expect(act({do: 'heal', faults})).rejects.toMatchObject({code: 'CHRONIK_RUNNING'})
    expect(broker.starts).toBe(1)
  })

  it('is repeated if the user asks for a start', async () => {
    await startSlowly()
    broker.respondsAfterStart = true
    await act(START)
    expect(broker.starts).toBe(2)
  })

  it('is run by a heal again once a slow start has ended, and the node has crashed since', async () => {
    await startSlowly()
    broker.respond()
    await untilState('up')
    await stopResponding()
    broker.respondsAfterStart = true
    await act(HEAL)
    expect(broker.starts).toBe(2)
  })
})
