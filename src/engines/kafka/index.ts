import type {Definition} from '../defined/definition.ts'
import {furtherSteps} from './advice.ts'
import {configure, sharedProperties} from './configure.ts'
import {contract} from './contract.ts'
import {findKafka, installedReleases, KAFKA_VERSION, kafkaDefaults} from './find.ts'
import {format} from './format.ts'
import {javaArgs, javaEnv, javaFolder, warmJavaArgs} from './jvm.ts'
import {LOGGING_FILES} from './logging.ts'
import {MAINTENANCE_SETTINGS, VARIED_SETTINGS} from './maintenance.ts'
import {membership} from './membership.ts'
import {KafkaMonitor} from './monitor.ts'
import {serverProperties} from './properties.ts'

/** Apache Kafka in KRaft mode: each node is one Java process. */
export const kafkaDefinition: Definition<never> = {
  ...contract,
  separateControllers: true,
  membership,
  portLayout: {first: 29_092, step: 20, offsets: {peer: 1}, listenOffset: 2, peerProtocol: 'kafka'},
  accepts: ['kafkaHome', 'properties', 'release'],
  configure,
  readsDeployments: true,
  sharedSettings: node =>
    sharedProperties(
      node,
      node.options.kafkaHome ? findKafka(node.options).version : (node.options.release ?? KAFKA_VERSION),
    ),
  furtherSteps,
  latestRelease: KAFKA_VERSION,
  release: options => findKafka(options).version,
  defaults: kafkaDefaults,
  locate(options) {
    const {java, jars, version, hasArchive} = findKafka(options)
    const archive = hasArchive ? '' : ', no class archive yet (starts take twice as long)'
    const others = installedReleases().filter(release => release !== version)
    return `Kafka ${version} in ${jars}, ${java}${archive}${others.length > 0 ? `; also ${others.join(', ')}` : ''}`
  },
  install: async context => (await import('./install.ts')).install(context),
  format: node => format(node, findKafka(node.options)),
  config: node => serverProperties(node, findKafka(node.options).version),
  files: () => LOGGING_FILES,
  env: ({configDir}) => javaEnv(configDir, javaFolder()),
  command(node) {
    const install = findKafka(node.options)
    return [install.java, ...javaArgs(install, node)]
  },
  reusable: {
    command(node) {
      const install = findKafka(node.options)
      return [install.java, ...warmJavaArgs(install, node)]
    },
    start: async (program, node) => (await import('./warm-jvm.ts')).memberJvm(program, node.configFile),
    // Retention and the log cleaner have a turn, with the settings below.
    backgroundMs: 600,
  },
  monitor: (node, process) => new KafkaMonitor(node, process),
  loneRunner: async node => (await import('./lone/runner.ts')).loneRunner(node),
  generatedCalls: async options => (await import('./calls/index.ts')).kafkaCalls(options),
  maintenanceSettings: MAINTENANCE_SETTINGS,
  variedSettings: () => VARIED_SETTINGS,
  // Partition logs, the metadata log, and its snapshots.
  damage: ['[!_]*/*.log', '__cluster_metadata-0/*.log', '__cluster_metadata-0/*.checkpoint'],
}
