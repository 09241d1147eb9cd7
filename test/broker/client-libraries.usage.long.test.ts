import {execFile, spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import type {KafkaInstall} from '../../src/engines/kafka/find.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'
import {Nodes} from '../helpers/nodes.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const run = promisify(execFile)
const programs = join(projectRoot, 'test/app/programs')
/** Tests download nothing: `go mod download` in that folder brings the client. */
const inGo = {cwd: join(programs, 'ledger-go'), env: {...process.env, GOPROXY: 'off', GOFLAGS: '-buildvcs=false'}}
const hasGo = spawnSync('go', ['list', '-deps', '.'], inGo).status === 0
const hasPython = spawnSync('python3', ['-c', 'import kafka; kafka.KafkaProducer.init_transactions']).status === 0
const kafka = installedKafka()

describe('clients of other languages make a topic, and read only what they committed', {timeout: 600_000}, () => {
  let nodes: Nodes

  beforeAll(async () => {
    nodes = await Nodes.create({settings: {timing: 'calm'}})
    await nodes.startAll()
    await nodes.leader()
  })

  afterAll(() => nodes.remove())

  async function readsWhatItCommitted(topic: string, program: string, ...args: string[]): Promise<void> {
    const {stdout} = await run(program, [...args, nodes.bootstrap.join(), topic], {timeout: 300_000})
    expect(stdout.match(/^read .*/gm)).toEqual(['read first', 'read last'])
  }

  it.skipIf(!hasPython)(`Python${hasPython ? '' : ' (skipped: no kafka-python with transactions)'}`, async () => {
    await readsWhatItCommitted('python', 'python3', join(programs, 'ledger.py'))
  })

  it.skipIf(!hasGo)(`Go${hasGo ? '' : ' (skipped: no Go, or no franz-go)'}`, async () => {
    const dir = tempDir()
    await run('go', ['build', '-o', dir, '.'], inGo)
    await readsWhatItCommitted('go', join(dir, 'ledger'))
  })

  it.skipIf(!kafka)(`Java${kafka ? '' : ' (skipped: no Java, or no Kafka)'}`, async () => {
    const {java, jars} = kafka as KafkaInstall
    const quickStart = ['-Xmx256m', '-XX:TieredStopAtLevel=1']
    await readsWhatItCommitted('java', java, ...quickStart, '-cp', join(jars, '*'), join(programs, 'Ledger.java'))
  })
})
