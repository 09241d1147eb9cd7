// The brokers' own tools, which are installed like the brokers.
import {existsSync, mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {packageRoot} from '../../../src/base/package-root.ts'
import {cacheDir} from '../../../src/engines/api.ts'
import {ETCD} from '../../../src/engines/etcd/program.ts'
import {type GoProgram, installProgram} from '../../../src/engines/go-program.ts'
import {findJava, KAFKA_VERSION} from '../../../src/engines/kafka/find.ts'
import {installKafka} from '../../../src/engines/kafka/install.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {sh} from '../../../src/engines/remedies/commands.ts'

/** `go install` refuses etcd's own modules, whose go.mod files have replace directives. */
function etcdTool(name: string): GoProgram {
  const module = `go.etcd.io/etcd/${name}/v3`
  const source: GoProgram['source'] = release => ({
    args: ['-mod=mod', '-buildvcs=false', module],
    files: {'go.mod': `module tool\n\ngo 1.21\n\nrequire ${module} v${release}\n`},
  })
  return {...ETCD, engine: `tool-${name}`, title: name, executable: name, source}
}

export const ETCD_TOOLS = ['etcdctl', 'etcdutl'].map(etcdTool)

export const NATS_CLI: GoProgram = {
  ...NATS_SERVER,
  engine: 'tool-nats',
  title: 'nats',
  executable: 'nats',
  latest: '0.5.1',
  oldest: {release: '0.5.1', lack: 'has other commands for backups'},
  source: release => ({args: [`github.com/nats-io/natscli/nats@v${release}`]}),
}

/** Returns a PATH that begins with these programs. */
export async function installed(programs: readonly GoProgram[]): Promise<string> {
  const homes: string[] = []
  for (const program of programs) homes.push((await installProgram(program, {options: {}, log() {}})).home)
  return [...homes, process.env.PATH].join(':')
}

/** Returns a PATH with two of Kafka's tools, whose jar the broker does not need. */
export async function withKafkaTools(work: string): Promise<string> {
  const [home, tools] = [await installKafka(() => {}), join(cacheDir(), `tool-kafka-${KAFKA_VERSION}`)]
  const jar = join(tools, `kafka-tools-${KAFKA_VERSION}.jar`)
  const artifact = `org.apache.kafka:kafka-tools:${KAFKA_VERSION}`
  if (!existsSync(jar))
    await execa({cwd: work})`mvn -q -B dependency:copy -Dartifact=${artifact} -DoutputDirectory=${tools}`
  const bin = join(work, 'kafka-bin')
  mkdirSync(bin)
  for (const [name, main] of [
    ['topics', 'TopicCommand'],
    ['metadata-quorum', 'MetadataQuorumCommand'],
  ]) {
    const command = sh`exec ${findJava() ?? 'java'} -XX:TieredStopAtLevel=1 -cp ${`${jar}:${home}/libs/*`} org.apache.kafka.tools.${main} "$@"`
    writeFileSync(join(bin, `kafka-${name}.sh`), `#!/bin/sh\n${command.text}\n`, {mode: 0o755})
  }
  return `${bin}:${process.env.PATH}`
}

/** Returns a PATH that also has the chronik of this checkout. */
export function withChronik(work: string, path: string): string {
  const bin = join(work, 'bin')
  mkdirSync(bin)
  const command = sh`exec ${process.execPath} ${join(packageRoot(), 'bin/run.js')} "$@"`
  writeFileSync(join(bin, 'chronik'), `#!/bin/sh\n${command.text}\n`, {mode: 0o755})
  return `${bin}:${path}`
}
