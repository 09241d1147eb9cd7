import {describe, expect, it, vi} from 'vitest'
import {utf8} from '../../../src/base/bytes.ts'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../../src/base/contracts/node-config.ts'
import type {Io} from '../../../src/base/io/ports.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {MetadataMachine} from '../../../src/broker/server/metadata/machine.ts'
import {METADATA_DIR} from '../../../src/broker/server/metadata/open.ts'
import {type RunningNode, runNode} from '../../../src/broker/server/node.ts'
import {defaultBrokerParts} from '../../../src/broker/server/parts.ts'
import {FakeClock} from '../../helpers/fake-clock.ts'
import {FakeNetwork} from '../../helpers/fake-network.ts'
import {MemoryDisk} from '../../helpers/memory-disk.ts'
import {quiet} from '../../helpers/one-group.ts'

const IDENTITY = {formatVersion: 1, clusterId: 'c'.repeat(32), node: 1, directoryId: 'd'.repeat(32)}
const CONFIG = {
  ...IDENTITY,
  kafka: {host: '127.0.0.1', port: 9_092},
  raft: {host: '127.0.0.1', port: 5_001},
  secret: 'e'.repeat(32),
  controlPath: 'n1.sock',
  peers: [],
  voters: [1],
  settings: DEFAULT_SETTINGS,
} as unknown as NodeConfig

function newDisk(): MemoryDisk {
  const disk = new MemoryDisk()
  disk.put('node.json', utf8(JSON.stringify(IDENTITY)))
  return disk
}

/** The only node of a cluster, all in memory. */
function run(disk: MemoryDisk, network = new FakeNetwork()): Promise<RunningNode> {
  const nothing = (): void => undefined
  const io = {clock: new FakeClock(), disk, network, random: new SeededRandom(1), log: nothing, point: nothing}
  return runNode(io as unknown as Io, CONFIG, defaultBrokerParts, {
    pid: 1,
    residentBytes: () => 0,
    stopRequested: nothing,
  })
}

describe('the start of a node', () => {
  it('it is not ready before its control socket listens, and fails when that cannot be opened', async () => {
    const network = new FakeNetwork()
    const listen = network.listen.bind(network)
    network.listen = async (at, ...rest) => {
      if (!('path' in at)) return listen(at, ...rest)
      await quiet()
      throw new Error('EADDRINUSE')
    }
    await expect(run(newDisk(), network).then(() => 'ready')).rejects.toThrow('EADDRINUSE')
  })

  it('with a damaged metadata log it does not try to register, which could never succeed', async () => {
    const proposes = vi.spyOn(MetadataMachine.prototype, 'propose')
    const disk = newDisk()
    await run(disk)
    expect(proposes.mock.calls.map(([command]) => command.do)).toEqual(['register-broker'])
    await quiet()
    const damaged = disk.crash()
    damaged.put(`${METADATA_DIR}/wal_0_0.log`, new Uint8Array(512))
    proposes.mockClear()
    await run(damaged)
    await quiet()
    expect(proposes).not.toHaveBeenCalled()
  })
})
