// Runs the commands of docs/findings.md, each with its control. It installs the releases that they name.

import {readFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {dirname, join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {KAFKA_VERSION} from '../../src/engines/kafka/find.ts'
import {cacheDir} from '../../src/engines/releases.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())
const page = readFileSync(join(projectRoot, 'docs/findings.md'), 'utf8')

async function verify(command: string) {
  const options = {env: {XDG_CACHE_HOME: dirname(cacheDir())}, cwd: projectRoot}
  // Advice may name the default release.
  const engines = [...(command.match(/\w+@[\d.]+/g) ?? []), ...(command.includes('kafka') ? ['kafka'] : [])]
  // Maven and Go keep their settings in the user's home directory.
  for (const engine of engines)
    expect(await home.run(['engine', 'install', engine], {env: {...options.env, HOME: homedir()}})).toMatchObject({
      code: 0,
    })
  const done = await home.run(['verify', ...command.split(' ')], options)
  console.log(`$ chronik verify ${command}\n${done.stdout}${done.stderr}`)
  return done
}

async function shows(command: string, code: number, finding: RegExp) {
  expect(page).toContain(`\`${command}\``)
  const done = await verify(command)
  expect(done).toMatchObject({code, stdout: expect.stringMatching(finding)})
  return done.stdout
}

async function passes(command: string) {
  const {code, stdout} = await verify(command)
  expect(code).toBe(0)
  expect(stdout).not.toContain('LOST')
  return stdout
}

describe('Apache Kafka', () => {
  const LOSS = /(FAIL|LOST) +[1-9][\d,]* of/

  it.each([
    ['kafka@3.9.1 --incidents last-power', 1, LOSS, `kafka@${KAFKA_VERSION}`],
    [
      'kafka@4.3.1 --incidents last-kill --set unclean.leader.election.enable=true',
      1,
      LOSS,
      'unclean.leader.election.enable=false',
    ],
    ['kafka@4.3.1 --incidents last-power --set min.insync.replicas=1', 1, LOSS, 'min.insync.replicas=2'],
    ['kafka@4.3.1 --incidents isolate --acks 1', 0, LOSS, 'acks=all'],
    [
      'kafka@4.3.1 --incidents coordinator --set offsets.topic.replication.factor=1',
      1,
      /1 offset/,
      'offsets.topic.replication.factor=3',
    ],
    ['kafka@3.5.1 --incidents snapshot', 1, /the snapshot is empty/, `kafka@${KAFKA_VERSION}`],
    ['kafka@4.3.1 --incidents crash-power', 1, LOSS, 'log.flush.interval.messages=1'],
    ['kafka@4.3.1 --incidents all-power', 0, LOSS, 'log.flush.interval.messages=1'],
  ])('durability -e %s', async (flags, code, finding, control) => {
    expect(await shows(`durability -e ${flags}`, code, finding)).toContain(`  ${control} (rerun: lost 0 of`)
  })

  it('elections: KAFKA-15489 and KIP-996', async () => {
    await shows('network -e kafka@3.5.1 --fail-fast', 1, /^FAIL .*the isolated leader steps down/m)
    await shows('network -e kafka@3.9.1', 0, /no pre-vote/)
    expect(await passes('network -e kafka@4.3.1')).not.toContain('no pre-vote')
  })

  it('late requests: KAFKA-17754 and KIP-890', async () => {
    const current = await shows('transactions -e kafka@4.3.1', 0, /hazard of the old protocol: aborted read/)
    expect(current).toMatch(/^PASS +\d+ +late EndTxn, KIP-890/m)
    expect(current).toMatch(/^PASS +\d+ +late Produce, old protocol/m)
    await shows('transactions -e kafka@3.5.1', 1, /^FAIL .*hanging transaction/m)
  })

  it('a rolling upgrade: KAFKA-20322', async () => {
    await shows(
      'upgrade -e kafka@4.1.1 --to kafka@4.2.0',
      1,
      /^FAIL .*committed with new coordinators and old leaders/m,
    )
    await passes('upgrade -e kafka@4.1.1 --to kafka@4.2.1')
  })

  it('a truncation that is not fsynced', async () => {
    await shows('examples/lost-truncation.ts -e kafka@4.4.0', 1, /^FAIL +\d+ +replicas compared/m)
    await passes('examples/lost-truncation.ts -e kafka@4.4.0 --file-system ext4')
  })

  it('a time index that is not fsynced', async () => {
    await shows('examples/time-index.ts -e kafka@4.4.0 --set flush.messages=1', 1, /^ +cause .*\.timeindex/m)
  })

  it('a damaged old segment', async () => {
    await shows('storage -e kafka@4.3.1', 1, /^FAIL +\d+ +.*(truncated|deleted|missing)/m)
  })
})

describe('NATS JetStream', () => {
  it('kills lose a stream', async () => {
    await shows('recovery -e nats@2.10.22', 1, /its topic no longer exists/)
    await passes('recovery -e nats@2.10.23')
  })

  it('a power loss', async () => {
    await shows('power-loss -e nats@2.12.1', 0, /^LOST +\d+ +power loss on all nodes/m)
    await passes('power-loss -e nats@2.12.1 --set sync_interval=always')
  })

  it('a flipped bit', async () => {
    await shows('storage -e nats@2.12.1', 1, /^FAIL +4\.\d+ .*LOST \d/m)
  })
})

it('chronik-server 2.5.0, from its recorded files', async () => {
  const dir = 'test/fixtures/chronik-server'
  await shows(`from ${dir}/before ${dir}/after --node-log 2=${dir}/after/node2/recovery.log`, 1, /^FAIL .*HardState/m)
  const deprecated = await verify(`recovery --from ${dir}/before ${dir}/after --log 2=${dir}/after/node2/recovery.log`)
  expect(deprecated).toMatchObject({code: 1, stdout: expect.stringMatching(/^FAIL .*HardState/m)})
})
