import {randomBytes} from 'node:crypto'
import {existsSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../contracts/node-config.ts'
import {makeFolder, makeTemporaryFolder} from '../../io/node/make-folder.ts'
import {onPath} from '../../io/node/on-path.ts'
import {cacheDir, findJava, findKafka, installedHome, jarsIn, KAFKA_VERSION, type KafkaInstall} from './find.ts'
import {format} from './format.ts'
import {kafkaArgs} from './index.ts'
import {STARTED} from './log.ts'
import {LOG4J2, serverProperties} from './properties.ts'

const FETCH_MS = 300_000
const ARCHIVE_MS = 60_000
/** For programs that run to their end. Their output comes as lines, stdout and stderr together. */
const TOOL = {stdin: 'ignore', all: true, lines: true, reject: false} as const
const LOG4J_VERSION = '2.25.3'

const POM = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>chronik</groupId><artifactId>kafka-home</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${KAFKA_VERSION}</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>${LOG4J_VERSION}</version></dependency>
  </dependencies>
</project>
`

/** Fetches Kafka's jars with Maven into the user's cache (about 44 MB), unless they are there. Returns the folder. */
export async function installKafka(say: (line: string) => void): Promise<string> {
  const home = installedHome()
  if (!findJava())
    throw new ChronikError('CHRONIK_NO_JAVA', EXIT.environment, 'Kafka needs Java 17; none on PATH or in JAVA_HOME.')
  if (jarsIn(home)) {
    say(`Kafka ${KAFKA_VERSION} is in ${home} already`)
    return home
  }
  const maven = onPath('mvn')
  if (!maven)
    throw new ChronikError(
      'CHRONIK_NO_MAVEN',
      EXIT.environment,
      'Maven (mvn) is not on PATH; it fetches the jars. Without it: a Kafka distribution of your own, --kafka-home DIR.',
    )
  makeFolder(cacheDir())
  const work = makeTemporaryFolder('kafka-fetch-', cacheDir())
  try {
    writeFileSync(join(work, 'pom.xml'), POM)
    say(`fetching Kafka ${KAFKA_VERSION} with ${maven} …`)
    const words = [
      '-q',
      '-B',
      '-ntp',
      'dependency:copy-dependencies',
      '-DincludeScope=runtime',
      '-DoutputDirectory=libs',
    ]
    const {execa} = await import('execa')
    const done = await execa(maven, words, {...TOOL, cwd: work, timeout: FETCH_MS})
    if (done.failed || !jarsIn(work))
      throw new ChronikError(
        'CHRONIK_FETCH',
        EXIT.environment,
        `Maven did not fetch Kafka (${howEnded(done)}): ${done.all.find(line => /ERROR/.test(line)) ?? 'it printed nothing'}`,
      )
    putInPlace(work, home)
    return home
  } finally {
    rmSync(work, {recursive: true, force: true})
  }
}

/**
 * The folder gets its name only when it is complete. What another installation has put there meanwhile stays: nodes may
 * run from it already.
 */
function putInPlace(work: string, home: string): void {
  if (jarsIn(home)) return
  rmSync(home, {recursive: true, force: true})
  try {
    renameSync(work, home)
  } catch (error) {
    if (!jarsIn(home)) throw error
  }
}

/**
 * Makes an archive of classes, which halves the start of every later node: one node runs alone until it has started,
 * and writes the archive when it ends. False when there was one already.
 */
export async function makeArchive(kafkaHome: string | undefined, ports: [number, number]): Promise<boolean> {
  const install = findKafka(kafkaHome === undefined ? {} : {kafkaHome})
  if (install.hasArchive) return false
  makeFolder(cacheDir())
  const dir = makeTemporaryFolder('chronik-kafka-archive-')
  try {
    await recordClasses(install, dir, ports)
  } finally {
    rmSync(dir, {recursive: true, force: true})
  }
  return true
}

async function recordClasses(
  install: KafkaInstall,
  dir: string,
  [kafkaPort, raftPort]: [number, number],
): Promise<void> {
  const at = (port: number) => ({host: '127.0.0.1', port})
  const clusterId = randomBytes(16).toString('hex')
  const node: NodeConfig = {
    formatVersion: 1,
    clusterId,
    clusterName: 'archive',
    node: 1,
    dataDir: dir,
    kafka: at(kafkaPort),
    raft: at(raftPort),
    secret: '',
    controlPath: '',
    peers: [],
    voters: [1],
    exitOnStdinEnd: true,
    settings: {...DEFAULT_SETTINGS, 'min.insync.replicas': 1, 'default.replication.factor': 1},
  }
  const data = join(dir, 'data')
  await format(data, install, {clusterId, node: 1, directoryId: randomBytes(16).toString('hex')})
  writeFileSync(join(dir, 'log4j2.xml'), LOG4J2)
  writeFileSync(join(dir, 'server.properties'), serverProperties(node, data, {}))
  const draft = join(dir, 'classes.jsa')
  const args = kafkaArgs(install, join(dir, 'log4j2.xml'), join(dir, 'server.properties'), [
    `-XX:ArchiveClassesAtExit=${draft}`,
  ])
  const {execa} = await import('execa')
  // The node may use the rest of its time to write the archive.
  const child = execa(install.java, args, {...TOOL, cwd: dir, timeout: ARCHIVE_MS, forceKillAfterDelay: false})
  child.stdout.on('data', (chunk: Buffer) => {
    if (STARTED.test(chunk.toString('utf8'))) child.kill('SIGTERM')
  })
  const done = await child
  if (!existsSync(draft))
    throw new ChronikError(
      'CHRONIK_ARCHIVE',
      EXIT.environment,
      `No class archive was made (${howEnded(done)}): ${done.all.filter(Boolean).at(-1) ?? ''}`,
    )
  const whole = `${install.archive}.${process.pid}`
  writeFileSync(whole, readFileSync(draft))
  renameSync(whole, install.archive)
}

/** `exit 1`, `SIGKILL`, or why it could not be started. */
function howEnded({
  exitCode,
  signal,
  originalMessage,
}: {
  exitCode?: number
  signal?: string
  originalMessage?: string
}): string {
  return signal ?? (exitCode === undefined ? (originalMessage ?? 'it did not start') : `exit ${exitCode}`)
}
