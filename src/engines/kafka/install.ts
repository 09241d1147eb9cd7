import {existsSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {makeFolder, makeTemporaryFolder} from '../../base/io/node/make-folder.ts'
import {onPath} from '../../base/io/node/on-path.ts'
import type {EngineNode, InstallContext} from '../api.ts'
import {cacheDir, isOlder} from '../api.ts'
import {checkSupported, findJava, findKafka, installedHome, jarsIn, KAFKA_VERSION, type KafkaInstall} from './find.ts'
import {format} from './format.ts'
import {javaArgs} from './jvm.ts'
import {STARTED} from './log.ts'
import {LOGGING_FILES} from './logging.ts'
import {serverProperties} from './properties.ts'

const FETCH_MS = 300_000
const ARCHIVE_MS = 60_000
/** For short-lived tools: stdout and stderr are merged, and read as lines. */
const TOOL = {stdin: 'ignore', all: true, lines: true, reject: false} as const
const LOG4J_VERSION = '2.25.3'

function pom(release: string): string {
  const dependency = (group: string, artifact: string, version: string): string =>
    `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>`
  // The logging library that the release ships with.
  const logging = isOlder(release, '4')
    ? dependency('org.slf4j', 'slf4j-reload4j', '1.7.36')
    : dependency('org.apache.logging.log4j', 'log4j-slf4j-impl', LOG4J_VERSION)
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>chronik</groupId><artifactId>kafka-home</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>${dependency('org.apache.kafka', 'kafka_2.13', release)}${logging}</dependencies>
</project>
`
}

export async function install(context: InstallContext): Promise<{home: string; archiveMade: boolean}> {
  const home = context.options.kafkaHome ?? (await installKafka(context.log, context.options.release))
  const found = findKafka({kafkaHome: home})
  if (!found.hasArchive) {
    context.log('Starting and stopping one node to create the class archive …')
    await makeArchive(found, await context.scratchNode())
  }
  return {home, archiveMade: !found.hasArchive}
}

/** Fetches Kafka's jars with Maven into the user's cache (about 44 MB), unless they are there. Returns the folder. */
export async function installKafka(log: (line: string) => void, release = KAFKA_VERSION): Promise<string> {
  checkSupported(release)
  const home = installedHome(release)
  if (!findJava())
    throw new ChronikError('CHRONIK_NO_JAVA', EXIT.environment, 'Kafka needs Java 17; none on PATH or in JAVA_HOME.')
  if (jarsIn(home)) {
    log(`Kafka ${release} is in ${home} already`)
    return home
  }
  const maven = onPath('mvn')
  if (!maven)
    throw new ChronikError(
      'CHRONIK_NO_MAVEN',
      EXIT.environment,
      'Maven (mvn) is not on PATH; it downloads the jars. Install it, or pass a Kafka distribution with --kafka-home DIR.',
    )
  makeFolder(cacheDir())
  const work = makeTemporaryFolder('kafka-fetch-', cacheDir())
  try {
    writeFileSync(join(work, 'pom.xml'), pom(release))
    log(`fetching Kafka ${release} with ${maven} …`)
    const args = [
      '-q',
      '-B',
      '-ntp',
      'dependency:copy-dependencies',
      '-DincludeScope=runtime',
      '-DoutputDirectory=libs',
    ]
    const {execa} = await import('execa')
    const done = await execa(maven, args, {...TOOL, cwd: work, timeout: FETCH_MS})
    if (done.failed || !jarsIn(work))
      throw new ChronikError(
        'CHRONIK_FETCH',
        EXIT.environment,
        `Maven did not fetch Kafka ${release} (${howEnded(done)}): ${done.all.find(line => /ERROR/.test(line)) ?? 'it printed nothing'}`,
      )
    putInPlace(work, home)
    return home
  } finally {
    rmSync(work, {recursive: true, force: true})
  }
}

/**
 * The directory is renamed only when it is complete. One that a concurrent installation has created stays, because
 * nodes may already run from it.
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
 * Creates a class data sharing archive, which halves the start time of every node. A single node is started, and writes
 * the archive when it exits.
 */
async function makeArchive(install: KafkaInstall, node: EngineNode): Promise<void> {
  const dir = node.configDir
  for (const folder of [cacheDir(), dir]) makeFolder(folder)
  await format(node, install)
  for (const [name, text] of Object.entries(LOGGING_FILES)) writeFileSync(join(dir, name), text)
  writeFileSync(node.configFile, serverProperties(node, install.version))
  const draft = join(dir, 'classes.jsa')
  const args = [`-XX:ArchiveClassesAtExit=${draft}`, ...javaArgs(install, {...node, options: {}})]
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
