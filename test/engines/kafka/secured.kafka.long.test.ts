import {execFileSync} from 'node:child_process'
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {gunzipSync} from 'node:zlib'
import {Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {shellWord} from '../../../src/base/shell-word.ts'
import {newPorts} from '../../../src/cluster/supervisor/files/ports.ts'
import {kafka} from '../../../src/engines/built-in.ts'
import {findKafka, kafkaDefaults} from '../../../src/engines/kafka/find.ts'
import {Home} from '../../helpers/chronik.ts'
import {requireKafka} from '../../helpers/installed-kafka.ts'
import {store} from '../../helpers/key-stores.ts'
import {until} from '../../helpers/nodes.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {sampled} from '../../helpers/sized.ts'

const PASSWORD = 'correct-horse'
const MODULES = 'org.apache.kafka.common.security'

function login(mechanism: string, user = 'admin', password = PASSWORD): string {
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  return `security.protocol=SASL_SSL\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${MODULES}.${module} required \\\n username="${user}" password="${password}";`
}

const serverProperties = (port: number): string => `process.roles=broker,controller
node.id=1
log.dirs=data
listeners=SASL_SSL://localhost:${port},SSL://localhost:${port + 1},PLAINTEXT://localhost:${port + 2},CONTROLLER://localhost:${port + 3}
listener.security.protocol.map=SASL_SSL:SASL_SSL,SSL:SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:${port + 3}
${store('keystore', 'broker.p12')}
${store('truststore', 'trust.jks')}
listener.name.ssl.ssl.client.auth=required
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_ssl.plain.sasl.jaas.config=${MODULES}.plain.PlainLoginModule required user_admin="${PASSWORD}" user_guest="${PASSWORD}";
listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=${MODULES}.scram.ScramLoginModule required;
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=${MODULES}.scram.ScramLoginModule required;
listener.name.sasl_ssl.scram-sha-256.connections.max.reauth.ms=3000
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:admin;User:CN=client
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
group.initial.rebalance.delay.ms=0
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=300
log.cleaner.dedupe.buffer.size=2097152
`

beforeAll(requireKafka)

const slow = sampledTests()

describe('an attached Apache Kafka with TLS and SASL', {timeout: 600_000}, () => {
  const trusted = store('truststore', 'trust.p12')
  const kill = 'kill -9 $(cat pid)'
  const stop = 'kill $(cat pid); while ps -o stat= -p $(cat pid) | grep -qv Z; do sleep 0.1; done'
  let home: Home
  let port: number
  let start: string
  const shell = (command: string) => execFileSync('sh', ['-c', command], {cwd: home.dir, stdio: 'pipe'})
  const attach = (name: string, listener: number, lines: string[], host = 'localhost') => {
    writeFileSync(join(home.dir, 'c.properties'), [`bootstrap.servers=${host}:${port + listener}`, ...lines].join('\n'))
    const exec = Object.entries({kill, stop, start}).flatMap(([verb, command]) => ['--exec', `${verb}=${command}`])
    return home.run(['cluster', 'attach', '-c', name, '--command-config', 'c.properties', ...exec], {cwd: home.dir})
  }

  beforeAll(async () => {
    home = new Home()
    ;[port] = (await newPorts(1, {newPorts: true}, kafka.ports, [])).kafka
    const {java, jars, archive} = findKafka(kafkaDefaults(process.env))
    const quick = `-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:SharedArchiveFile=${shellWord(archive)}`
    const jvm = `${shellWord(java)} ${quick} -cp ${shellWord(`${jars}/*`)}`
    const users = [256, 512].map(bits => `--add-scram 'SCRAM-SHA-${bits}=[name=admin,password=${PASSWORD}]'`)
    writeFileSync(join(home.dir, 'server.properties'), serverProperties(port))
    shell(`${jvm} kafka.tools.StorageTool format -t EREREREREREREREREREREQ -c server.properties ${users.join(' ')}`)
    start = `${jvm} kafka.Kafka server.properties >>server.log 2>&1 </dev/null & echo $! >pid`
    shell(start)
    await until(async () => (await attach('plain', 2, [])).code === 0 || undefined, {what: 'Kafka', withinMs: 120_000})
    await home.ok('cluster', 'down', '-c', 'plain')
  }, 180_000)
  afterAll(async () => {
    shell(`${kill} || true`)
    await home.remove()
  })

  it.each([
    ['no TLS', 0, [], /--command-config/],
    ['no SASL', 0, ['security.protocol=SSL', trusted], /security.protocol=SASL_SSL/],
    ['no trust store', 0, [login('PLAIN')], /ssl\.truststore/],
    ['a wrong password', 0, [login('SCRAM-SHA-512', 'admin', 'wrong'), trusted], /invalid credentials/],
    ['no client certificate', 1, ['security.protocol=SSL', trusted], /ssl\.keystore/],
    ['TLS on a plain listener', 2, ['security.protocol=SSL', trusted], /TLS/],
    ['SASL on a plain listener', 2, [login('PLAIN'), 'security.protocol=SASL_PLAINTEXT'], /SASL/],
    ["a controller's listener", 3, [], /controller/],
  ])('refuses a wrong configuration: %s', async (_, listener, lines, named) => {
    expect(await attach('wrong', listener, lines)).toMatchObject({code: 4, stderr: expect.stringMatching(named)})
  })

  slow('checks the host name, unless that is switched off', async () => {
    const lines = [login('PLAIN'), trusted]
    expect((await attach('ip', 0, lines, '127.0.0.1')).code).toBe(4)
    expect((await attach('ip', 0, [...lines, 'ssl.endpoint.identification.algorithm='], '127.0.0.1')).code).toBe(0)
    await home.ok('cluster', 'down', '-c', 'ip')
  })

  slow('is healthy for a user who may not describe the quorum', async () => {
    expect((await attach('guest', 0, [login('PLAIN', 'guest'), trusted])).stdout).toMatch(/HEALTHY/)
    await home.ok('cluster', 'down', '-c', 'guest')
  })

  it.each(
    sampled<[string, number, string[]]>([
      ['expiring', 0, [login('SCRAM-SHA-256'), store('truststore', 'trust.jks')]],
      ['pkcs12', 1, ['security.protocol=SSL', trusted, store('keystore', 'client.p12')]],
      ['jks', 1, ['security.protocol=SSL', trusted, store('keystore', 'client.jks'), 'ssl.key.password=key-secret']],
    ]),
  )('writes and reads: %s', async (name, listener, lines) => {
    expect(await attach(name, listener, lines)).toMatchObject({code: 0})
    const load = await home.ok('load', '--for', '5s', '--rate', '50/s', '-c', name, '--json')
    expect(JSON.parse(load.stdout)).toMatchObject({missing: 0, unanswered: 0, whole: true})
    await home.ok('cluster', 'down', '-c', name)
  })

  slow('passes recovery with groups and transactions, and the bundle has no password', async () => {
    expect(await attach('default', 0, [login('SCRAM-SHA-512'), trusted])).toMatchObject({code: 0})
    await home.ok('topic', 'create', 't')
    expect(await home.run(['produce', 't'], {input: 'hello\n'})).toMatchObject({code: 0})
    expect((await home.ok('consume', 't', '--group', 'g', '--from-beginning', '--max', '1')).stdout).toContain('hello')
    expect((await home.ok('quorum', 'describe')).stdout).toContain('EREREREREREREREREREREQ')
    // The suite uses transactions only where their topic exists.
    const client = new Kafka({brokers: [`localhost:${port + 2}`], logLevel: logLevel.NOTHING, retry: {retries: 10}})
    const producer = client.producer({transactionalId: 'first'})
    await (await producer.transaction()).abort().finally(() => producer.disconnect())
    const run = await home.run('verify recovery -c default --yes --rate 50/s --keep always'.split(' '))
    const logs = [join(home.runs, 'latest/suite-host.log'), join(home.dir, 'server.log')]
    expect(run.code, run.stdout + logs.map(log => readFileSync(log, 'utf8').slice(-2_000)).join('\n')).toBe(0)
    const {cluster} = JSON.parse(readFileSync(join(home.runs, 'latest/report.json'), 'utf8'))
    expect(cluster.settings['broker.session.timeout.ms']).toBe('3000')
    const bundle = join(home.dir, 'run.tgz')
    await home.ok('report', 'bundle', '--out', bundle)
    expect(gunzipSync(readFileSync(bundle)).includes(PASSWORD)).toBe(false)
  })
})
