import {cpSync, existsSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {makeTemporaryFolder} from '../../base/io/node/make-folder.ts'
import {oneLine} from '../../base/one-line.ts'
import type {EngineNode} from '../api.ts'
import type {KafkaInstall} from './find.ts'
import {kafkaUuid, metaProperties} from './properties.ts'

const FORMAT_MS = 300_000
/** The tool requires a node configuration. It starts no node, and none of these values reach the cached result. */
const ANY_NODE = `process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:9093
log.dirs=data
`

/**
 * Formats the log directory of a new node with `kafka-storage format`, which enables the default features of this
 * release. The tool takes seconds, and its output differs between nodes only in `meta.properties`, so it is cached.
 */
export async function format(node: EngineNode, install: KafkaInstall): Promise<void> {
  const {dir} = node
  if (dir.includes(',')) {
    const message = `Kafka cannot use ${dir}: log.dirs is a comma-separated list. Choose another directory with --dir.`
    throw new ChronikError('CHRONIK_PATH', EXIT.environment, message)
  }
  if (existsSync(install.formatted)) cpSync(install.formatted, dir, {recursive: true})
  else {
    await runStorageTool(install, dir)
    keep(dir, install.formatted)
  }
  writeFileSync(join(dir, 'meta.properties'), metaProperties(node), {mode: 0o600})
}

async function runStorageTool({java, jars}: KafkaInstall, into: string): Promise<void> {
  const {execa} = await import('execa')
  const cwd = makeTemporaryFolder('chronik-kafka-format-')
  try {
    writeFileSync(join(cwd, 'node.properties'), ANY_NODE)
    const tool = ['-XX:TieredStopAtLevel=1', '-XX:-UsePerfData', '-cp', join(jars, '*'), 'kafka.tools.StorageTool']
    const args = ['format', '--cluster-id', kafkaUuid('1'.repeat(32)), '--config', 'node.properties']
    const done = await execa(java, [...tool, ...args], {cwd, stdin: 'ignore', timeout: FORMAT_MS, reject: false})
    if (done.failed) {
      const why = oneLine(done.stderr?.split('\n')[0] || done.shortMessage || '')
      throw new ChronikError('CHRONIK_FORMAT', EXIT.environment, `Kafka did not format a log directory: ${why}`)
    }
    rmSync(join(cwd, 'data', 'meta.properties'))
    cpSync(join(cwd, 'data'), into, {recursive: true})
  } finally {
    rmSync(cwd, {recursive: true, force: true})
  }
}

function keep(made: string, place: string): void {
  const draft = `${place}.${process.pid}`
  try {
    cpSync(made, draft, {recursive: true})
    renameSync(draft, place)
  } catch {
    // Another node was first, or the cache cannot be written: then the next node runs the tool again.
    if (existsSync(draft)) rmSync(draft, {recursive: true})
  }
}
