import {readdirSync} from 'node:fs'
import {delimiter, join} from 'node:path'
import {packageRoot} from '../../base/package-root.ts'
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

function jvmOptions(install: KafkaInstall, {options}: EngineNode): string[] {
  return [
    ...(options.jvmOptions ?? JVM_OPTIONS),
    ...(install.hasArchive ? [`-XX:SharedArchiveFile=${install.archive}`] : []),
  ]
}

/** Java opens a non-ASCII path only in a locale that defines its encoding. */
export function javaEnv(...paths: string[]): Record<string, string> {
  return /[^\u0020-\u007e]/.test(paths.join('')) && process.platform === 'linux' ? {LC_ALL: 'C.UTF-8'} : {}
}

/** The arguments of `java` that run one node. */
export function javaArgs(install: KafkaInstall, node: EngineNode): string[] {
  const {configDir, configFile} = node
  return [
    ...jvmOptions(install, node),
    ...loggingOptions(configDir, readdirSync(install.jars)),
    '-cp',
    join(install.jars, '*'),
    'kafka.Kafka',
    configFile,
  ]
}

/** The folder of WarmNodes.java, which also has its logging configuration. */
export function javaFolder(): string {
  return join(packageRoot(), 'java')
}

/** The arguments of `java` that run WarmNodes.java. */
export function warmJavaArgs(install: KafkaInstall, node: EngineNode): string[] {
  return [
    ...jvmOptions(install, node),
    '-XX:+ExitOnOutOfMemoryError',
    // With direct encoders, a line may be written by the thread of another node.
    '-Dlog4j2.enableDirectEncoders=false',
    ...loggingOptions(javaFolder(), readdirSync(install.jars)),
    '-cp',
    [join(install.jars, '*'), join(javaFolder(), 'warm-nodes.jar')].join(delimiter),
    'WarmNodes',
  ]
}
