import {readFileSync, writeSync} from 'node:fs'
import type {InsideRequest} from '../../base/contracts/inside.ts'
import {type NodeConfig, type ReadyLine, SUPERVISOR_GONE} from '../../base/contracts/node-config.ts'
import {tlsOf} from '../../base/contracts/security.ts'
import {ChronikError, type ErrorShape, EXIT, type ExitCode, messageOf, systemCode} from '../../base/errors.ts'
import {nodeClock} from '../../base/io/node/clock.ts'
import {nodeNetwork} from '../../base/io/node/network.ts'
import {openFilesMax} from '../../base/io/node/open-files.ts'
import {tlsNetwork} from '../../base/io/node/tls.ts'
import type {Io} from '../../base/io/ports.ts'
import {withSourceLines} from '../../base/source-lines.ts'
import {tuneNodeHeap} from '../../base/tuning/node-heap.ts'
import {optimiseLater} from '../../base/tuning/optimise-later.ts'
import {FaultyDisk} from '../io/faulty-disk.ts'
import {NodeDisk} from '../io/node/disk.ts'
import {LossyDisk} from '../io/node/lossy-disk.ts'
import {OffsetClock} from '../io/node/offset-clock.ts'
import {NodeRandom} from '../io/node/random.ts'
import {type RunningNode, runNode} from '../server/node.ts'
import type {BrokerParts} from '../server/parts.ts'
import {compress} from './compress.ts'
import {decompressor} from './decompress.ts'
import {armAt, crashPoints, injectFault} from './node-faults.ts'

/** Connects a broker to this process: real I/O, signals, standard input and the readiness line. */
export async function startNodeProgram(parts: BrokerParts): Promise<void> {
  const log = (level: string, line: string): void => {
    try {
      writeSync(1, `${new Date().toISOString()} ${level} ${line}\n`)
    } catch {
      // A log that cannot be written must not end the node.
    }
  }
  const report = (line: ReadyLine): void => {
    if (config.readyFd !== undefined) writeSync(config.readyFd, `${JSON.stringify(line)}\n`)
  }
  const end = (code: ExitCode): never => process.exit(code)
  const crash = (thrown: unknown): void => {
    log('ERROR', thrown instanceof Error ? withSourceLines(thrown.stack ?? thrown.message) : String(thrown))
    end(thrown instanceof ChronikError ? thrown.exitCode : EXIT.bug)
  }
  process.on('uncaughtException', crash)
  process.on('unhandledRejection', crash)
  const config = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as NodeConfig
  let node: RunningNode | undefined
  let stopping = false
  const stop = (): void => {
    if (stopping) return
    stopping = true
    if (node) node.stop().then(() => end(EXIT.ok), crash)
    else end(EXIT.ok)
  }
  process.on('SIGTERM', stop)
  process.on('SIGINT', stop)
  process.on('SIGHUP', () => undefined)
  if (config.exitOnStdinEnd) {
    // The supervisor holds the other end of standard input. When that closes, this node is orphaned, ready or not.
    const onOrphaned = (): void => {
      log('WARN', SUPERVISOR_GONE)
      end(EXIT.ok)
    }
    process.stdin.on('end', onOrphaned)
    process.stdin.on('error', onOrphaned)
    process.stdin.resume()
  }
  try {
    const {io, injectFault} = ioOfNode(config, log, end)
    const facts = {
      pid: process.pid,
      residentBytes: () => process.memoryUsage.rss(),
      openFilesMax: openFilesMax(),
      stopRequested: stop,
      injectFault,
    }
    tuneNodeHeap()
    optimiseLater({forMs: 5_000})
    node = await runNode(io, config, parts, facts)
    report({ready: {pid: process.pid, controlPath: config.controlPath, ...node.ready}})
  } catch (thrown) {
    const shape = whyNotStarted(thrown)
    log('ERROR', shape.message)
    report({failed: shape})
    end(shape.exitCode)
  }
}

function whyNotStarted(thrown: unknown): ErrorShape {
  if (thrown instanceof ChronikError) return thrown.toShape()
  // For a unix socket that is in use, Node.js reports port -1.
  const isPortTaken = systemCode(thrown) === 'EADDRINUSE' && (thrown as {port: number}).port > 0
  const code = isPortTaken ? 'CHRONIK_PORT_IN_USE' : 'CHRONIK_NODE_FAILED'
  return {code, message: messageOf(thrown), exitCode: EXIT.environment}
}

interface NodeIo {
  io: Io
  injectFault(request: InsideRequest): ReturnType<typeof injectFault>
}

/** The real disk, clock and network of a node, each wrapped so that the lab can put a fault into it. */
function ioOfNode(config: NodeConfig, log: Io['log'], exit: Io['exit']): NodeIo {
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
