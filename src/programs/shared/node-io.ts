import type {InsideRequest} from '../../contracts/inside.ts'
import type {NodeConfig} from '../../contracts/node-config.ts'
import {tlsOf} from '../../contracts/security.ts'
import {FaultyDisk} from '../../embedded/io/faulty-disk.ts'
import {NodeDisk} from '../../embedded/io/node/disk.ts'
import {LossyDisk} from '../../embedded/io/node/lossy-disk.ts'
import {OffsetClock} from '../../embedded/io/node/offset-clock.ts'
import {NodeRandom} from '../../embedded/io/node/random.ts'
import {nodeClock} from '../../io/node/clock.ts'
import {nodeNetwork} from '../../io/node/network.ts'
import {tlsNetwork} from '../../io/node/tls.ts'
import type {Io} from '../../io/ports.ts'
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
