import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import type {EngineNode} from '../api.ts'
import type {KafkaInstall} from './find.ts'
import {loggingOptions} from './logging.ts'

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
    ...loggingOptions(configDir, readdirSync(install.jars)),
    '-cp',
    join(install.jars, '*'),
    'kafka.Kafka',
    configFile,
  ]
}
