import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import type {EngineNode} from '../api.ts'
import type {KafkaInstall} from './find.ts'

export const LOG4J2_FILE = 'log4j2.xml'

/** A small heap and no optimising compiler, for a quick start. */
const JVM_OPTIONS = [
  '-Xms64m',
  '-Xmx256m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  '-Xshare:auto',
] as const

/** The arguments of `java` that run one node. */
export function javaArgs(install: KafkaInstall, {configDir, configFile, options}: EngineNode): string[] {
  return [
    ...(options.jvmOptions ?? JVM_OPTIONS),
    ...(install.hasArchive ? [`-XX:SharedArchiveFile=${install.archive}`] : []),
    `-Dlog4j2.configurationFile=${pathToFileURL(join(configDir, LOG4J2_FILE)).href}`,
    '-cp',
    join(install.jars, '*'),
    'kafka.Kafka',
    configFile,
  ]
}
