import type {InsideRequest} from '../../base/contracts/inside.ts'
import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {tlsOf} from '../../base/contracts/security.ts'
import {nodeClock} from '../../base/io/node/clock.ts'
import {nodeNetwork} from '../../base/io/node/network.ts'
import {tlsNetwork} from '../../base/io/node/tls.ts'
import type {Io} from '../../base/io/ports.ts'
import {FaultyDisk} from '../io/faulty-disk.ts'
import {NodeDisk} from '../io/node/disk.ts'
import {LossyDisk} from '../io/node/lossy-disk.ts'
import {OffsetClock} from '../io/node/offset-clock.ts'
import {NodeRandom} from '../io/node/random.ts'
import {compress} from './compress.ts'
import {decompressor} from './decompress.ts'
import {armAt, crashPoints, injectFault} from './node-faults.ts'

interface NodeIo {
  io: Io
  injectFault(request: InsideRequest): ReturnType<typeof injectFault>
}

/** The real disk, clock and network of a node, each wrapped so that the lab can put a fault into it. */
export function ioOfNode(config: NodeConfig, log: Io['log'], exit: Io['exit']): NodeIo {
  const disk = new FaultyDisk(new NodeDisk(config.dataDir), nodeClock)
  const clock = new OffsetClock(nodeClock)
  const points = crashPoints(line => log('WARN', line))
  armAt(points, config.dieAt)
  const lossy = config.unsyncedDir ? new LossyDisk(disk, config.dataDir, config.unsyncedDir) : disk
  const sides = {peers: config.raft, clients: config.kafkaListen ?? config.kafka}
  const keys = tlsOf(config.security)
  const io: Io = {
    clock,
    random: new NodeRandom(),
    disk: points.disk(lossy),
    network: points.network(nodeNetwork, sides),
    ...(keys ? {clients: points.network(tlsNetwork(keys), sides)} : {}),
    decompress: decompressor(),
    compress,
    log,
    exit,
    point: () => undefined,
  }
  return {io, injectFault: request => injectFault(request, {disk, clock, points})}
}
