import {readFileSync, writeSync} from 'node:fs'
import {type NodeConfig, type ReadyLine, SUPERVISOR_GONE} from '../../base/contracts/node-config.ts'
import {ChronikError, type ErrorShape, EXIT, type ExitCode, messageOf, systemCode} from '../../base/errors.ts'
import {openFilesMax} from '../../base/io/node/open-files.ts'
import {withSourceLines} from '../../base/source-lines.ts'
import {tuneNodeHeap} from '../../base/tuning/node-heap.ts'
import {optimiseLater} from '../../base/tuning/optimise-later.ts'
import {type RunningNode, runNode} from '../server/node.ts'
import type {BrokerParts} from '../server/parts.ts'
import {ioOfNode} from './node-io.ts'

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
