import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import type {NodeConfig, NodeIdentity} from '../../contracts/node-config.ts'
import type {Engine} from '../engine.ts'
import {keepsUnsynced} from '../preloaded.ts'
import {KafkaAttendance} from './attendance.ts'
import {contract} from './contract.ts'
import {findKafka, type KafkaInstall} from './find.ts'
import {format} from './format.ts'
import {LOG4J2, serverProperties} from './properties.ts'

/** Small heaps and a quick compiler: these nodes run for an experiment, not for a year. */
const JVM_FLAGS = [
  '-Xms64m',
  '-Xmx256m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  '-Xshare:auto',
] as const

/** Apache Kafka in KRaft mode: each node is broker and controller in one Java process. */
export const kafka: Engine = {
  name: 'kafka',
  contract,
  ports: {
    kafka: 29_092,
    raftOffset: 1,
    step: 20,
    more: [2, 3],
    doors: {listensAbove: 2, raftSpeaks: 'kafka', more: []},
  },
  async availability(options) {
    try {
      const {java, jars, version, hasArchive} = findKafka(options)
      const archive = hasArchive ? '' : ', no class archive yet (starts take twice as long)'
      return {name: 'kafka', available: true, found: `Kafka ${version} in ${jars}, ${java}${archive}`, missing: ''}
    } catch (error) {
      const next = error instanceof ChronikError ? error.next : undefined
      return {name: 'kafka', available: false, found: '', missing: messageOf(error), next}
    }
  },
  async prepare(node, {options}) {
    const data = dataOf(node)
    if (data.includes(','))
      throw new ChronikError(
        'CHRONIK_PATH',
        EXIT.environment,
        `Kafka takes the comma in ${data} for the end of a folder's name: its log.dirs is a list. Another folder: --dir DIR.`,
      )
    if (existsSync(data)) return
    const {directoryId} = JSON.parse(readFileSync(join(node.dataDir, 'node.json'), 'utf8')) as NodeIdentity
    await format(data, findKafka(options), {clusterId: node.clusterId, node: node.node, directoryId})
  },
  async launch(node, {dir, options}) {
    const install = findKafka(options)
    const properties = join(dir, `node${node.node}.conf`)
    const log4j2 = join(dir, `node${node.node}.conf.log4j2.xml`)
    writeFileSync(properties, serverProperties(node, dataOf(node), options.properties ?? {}), {mode: 0o600})
    writeFileSync(log4j2, LOG4J2, {mode: 0o600})
    // Java opens such a path only where the locale says how its letters are written.
    const env = /[^\u0020-\u007e]/.test(dir) && process.platform === 'linux' ? {LC_ALL: 'C.UTF-8'} : undefined
    return keepsUnsynced(node, {
      command: install.java,
      args: kafkaArgs(install, log4j2, properties, [], options.jvmOptions),
      guarded: true,
      env,
    })
  },
  attend: (node, life) => new KafkaAttendance(node, life),
}

/** The arguments of `java` that run one node. */
export function kafkaArgs(
  install: KafkaInstall,
  log4j2: string,
  properties: string,
  more: string[] = [],
  jvmOptions: readonly string[] = JVM_FLAGS,
): string[] {
  return [
    ...jvmOptions,
    ...(install.hasArchive ? [`-XX:SharedArchiveFile=${install.archive}`] : []),
    ...more,
    `-Dlog4j2.configurationFile=${pathToFileURL(log4j2).href}`,
    '-cp',
    join(install.jars, '*'),
    'kafka.Kafka',
    properties,
  ]
}

function dataOf(node: NodeConfig): string {
  return join(node.dataDir, 'data')
}
