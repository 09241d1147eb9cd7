import {createHash} from 'node:crypto'
import {existsSync, readdirSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {isProgram, onPath} from '../../base/io/node/on-path.ts'
import type {EngineOptions} from '../api.ts'
import {cacheDir, isOlder} from '../api.ts'

/** The version that `engine install kafka` fetches. */
export const KAFKA_VERSION = '4.4.0'
/** A new cluster runs this release if it is installed, and that one is not. */
const SECOND_CHOICE = '4.3.1'

export interface StoredOptions extends EngineOptions {
  /** What runs if no release or location is given. A cluster stores it, so a later default does not upgrade it. */
  defaultRelease?: string
}

/** The options of a new cluster. */
export function kafkaDefaults(env: Readonly<Record<string, string | undefined>>): StoredOptions {
  return {
    kafkaHome: env.KAFKA_HOME,
    jvmOptions: env.CHRONIK_KAFKA_JVM_OPTS?.match(/\S+/g) ?? undefined,
    defaultRelease: [KAFKA_VERSION, SECOND_CHOICE].find(release => jarsIn(installedHome(release))) ?? KAFKA_VERSION,
  }
}

const OLDEST = '3.5'

export function installedHome(release = KAFKA_VERSION): string {
  return join(cacheDir(), `kafka-${release}`)
}

export function installedReleases(): string[] {
  const names = existsSync(cacheDir()) ? readdirSync(cacheDir()) : []
  return names.flatMap(name => /^kafka-(\d+\.\d+\.\d+)$/.exec(name)?.[1] ?? [])
}

/** Recent patch releases, for series of which none is installed. */
const PATCH_RELEASES = ['3.5.2', '3.6.2', '3.7.2', '3.8.1', '3.9.1', '4.0.1', '4.1.1', SECOND_CHOICE, KAFKA_VERSION]

/** Completes `3` or `3.9` to a release, preferably an installed one. */
export function releaseInSeries(series: string): string {
  const newest = (releases: string[], prefix: string): string | undefined =>
    releases.filter(one => one.startsWith(`${prefix}.`)).sort((a, b) => (isOlder(a, b) ? 1 : -1))[0]
  if (series.split('.').length > 2) return series
  const known = newest(PATCH_RELEASES, series) ?? `${series}.0`
  return newest(installedReleases(), known.replace(/\.\d+$/, '')) ?? known
}

export function checkSupported(release: string): void {
  const hint = {next: `chronik engine install kafka@${KAFKA_VERSION}`}
  const refuse = (why: string): Error =>
    new ChronikError('CHRONIK_KAFKA_RELEASE', EXIT.environment, `Kafka ${release} is not supported: ${why}.`, hint)
  if (isOlder(release, OLDEST)) throw refuse(`chronik runs Kafka ${OLDEST} or later, in KRaft mode`)
  if (!/^\d+\.\d+\.\d+$/.test(release)) throw refuse('a release has three numbers')
}

export function findJava(): string | undefined {
  const {JAVA_HOME} = process.env
  const own = JAVA_HOME ? join(JAVA_HOME, 'bin', 'java') : undefined
  return own && isProgram(own) ? own : onPath('java')
}

/** The directory with the jars: `home` itself, or the one in a distribution; undefined if it has no broker. */
export function jarsIn(home: string): string | undefined {
  for (const dir of [join(home, 'libs'), home]) {
    const names = existsSync(dir) && statSync(dir).isDirectory() ? readdirSync(dir) : []
    if (names.some(name => /^kafka_2\.\d+-[\d.]+.*\.jar$/.test(name))) return dir
  }
  return undefined
}

function versionIn(jars: string): string {
  const jar = readdirSync(jars).find(name => /^kafka_2\.\d+-[\d.]+.*\.jar$/.test(name))
  return /^kafka_2\.\d+-([\d.]+)/.exec(jar ?? '')?.[1].replace(/\.$/, '') ?? 'unknown'
}

/** Java, the jars, and their class data sharing archive if there is one. */
export interface KafkaInstall {
  java: string
  jars: string
  version: string
  archive: string
  hasArchive: boolean
  /** The cached result of `kafka-storage format` for this release. */
  formatted: string
}

/** Finds Kafka by the command line, KAFKA_HOME, or chronik's cache. Throws, with advice, if something is missing. */
export function findKafka(options: StoredOptions): KafkaInstall {
  const {release, defaultRelease = KAFKA_VERSION} = options
  if (release) checkSupported(release)
  const java = findJava()
  if (!java)
    throw new ChronikError(
      'CHRONIK_NO_JAVA',
      EXIT.environment,
      'Kafka needs Java 17; none on PATH or in JAVA_HOME. Only --engine kafka needs it.',
      {next: 'chronik doctor'},
    )
  const home = options.kafkaHome ?? ((!release && process.env.KAFKA_HOME) || installedHome(release ?? defaultRelease))
  const jars = jarsIn(home)
  const needsOtherDefault = defaultRelease !== KAFKA_VERSION && home === installedHome(defaultRelease)
  const wanted = release ?? (needsOtherDefault ? defaultRelease : undefined)
  if (!jars && wanted)
    throw new ChronikError('CHRONIK_NO_KAFKA', EXIT.environment, `Kafka ${wanted} is not installed.`, {
      next: `chronik engine install kafka@${wanted}`,
    })
  if (!jars)
    throw new ChronikError(
      'CHRONIK_NO_KAFKA',
      EXIT.environment,
      `No Kafka in ${home}: pass a distribution or a directory of jars with --kafka-home DIR or KAFKA_HOME.`,
      {next: 'chronik engine install kafka'},
    )
  const version = versionIn(jars)
  checkSupported(version)
  const cached = join(cacheDir(), `kafka-${archiveName(java, jars)}`)
  const archive = `${cached}.jsa`
  return {
    java,
    jars,
    version,
    archive,
    hasArchive: existsSync(archive),
    formatted: `${cached}.formatted`,
  }
}

/** An archive is only valid for one Java and one list of jars. */
function archiveName(java: string, jars: string): string {
  const stat = statSync(java)
  const names = readdirSync(jars).filter(name => name.endsWith('.jar'))
  const text = `${java} ${stat.mtimeMs} ${stat.size}\n${jars}\n${names.sort().join('\n')}`
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}
