import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it, onTestFinished, vi} from 'vitest'
import {METADATA_LOG} from '../../../../src/engines/kafka/disk/names.ts'
import {expectAgreement, runTrials, tally, tallyText} from '../../../helpers/damage-agreement.ts'
import {installedKafka} from '../../../helpers/installed-kafka.ts'
import {sampled, sized} from '../../../helpers/sized.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {verified} from '../../remedies/printed.ts'
import {type Broker, RealKafka} from './broker.ts'
import {DAMAGE, HARMLESS} from './damage.ts'
import {trialOn, UNSEEN_LOSSES} from './served.ts'
import {findingsIn, kindOf, Volume} from './volume.ts'
import {writeVolume} from './workload.ts'

/** Damage in a file that kafka-dump-log accepts, and why it does. */
const DUMP_LOG_MISSES: Record<string, string> = {
  'missing middle segment': 'it reads each file by itself',
  'missing last segment': 'it reads each file by itself',
  'missing metadata segment': 'it reads each file by itself',
  'metadata log without its start': 'it reads each file by itself',
  'log start offset beyond the end': 'it does not read checkpoints',
  'wrong last stable offset in a transaction index': 'it only prints the entries',
  'empty snapshot': 'it does not require a header',
  'empty bootstrap.checkpoint': 'it does not require a header',
  'snapshot without a footer': 'it does not require a footer',
}
const DUMPABLE = /\.(log|index|timeindex|txnindex|snapshot|checkpoint)$/
const COMPLAINT = /isvalid: false|invalid bytes|mismatch|corrupt|Exception/i

const OPTIONS = {timeout: 300_000}

const install = installedKafka()
const skipped = install ? '' : ' (skipped: chronik engine install kafka)'

describe.skipIf(!install)(`wal verify agrees with Apache Kafka${skipped}`, OPTIONS, () => {
  let work: string
  let kafka: RealKafka
  beforeAll(async () => {
    work = tempDir()
    kafka = new RealKafka(install!, work)
    await kafka.fetchTools()
    await writeVolume(kafka, join(work, 'clean'), join(work, 'crashed'))
  }, 600_000)
  afterAll(async () => {
    await kafka.close()
  })

  const copy = (name = 'clean') => new Volume(join(work, name), tempDir(work))

  async function start(volume: Volume): Promise<Broker> {
    const broker = await kafka.start(volume.dir)
    onTestFinished(() => broker.stop('SIGKILL'))
    return broker
  }

  /** The log end offset that Kafka reports after it has loaded a partition. */
  function loadedEnd(broker: Broker, partition: string): number {
    const pattern =
      partition === METADATA_LOG
        ? /partition=__cluster_metadata-0.*Loading producer state till offset (\d+)/g
        : new RegExp(`Completed load of Log\\(dir=\\S*/${partition},.*logEndOffset=(\\d+)`, 'g')
    return Number([...broker.output().matchAll(pattern)].at(-1)?.[1])
  }

  it('kafka-dump-log accepts every undamaged file', async () => {
    const volume = copy()
    // Kafka may leave the last time index of its metadata log preallocated, and the tool takes the zeros for an entry.
    const lastTimeIndex = volume.metadata('timeindex').at(-1) ?? ''
    const isPreallocated = readFileSync(volume.path(lastTimeIndex)).every(byte => byte === 0)
    const names = readdirSync(volume.dir, {recursive: true, encoding: 'utf8'})
      .filter(name => DUMPABLE.test(name))
      .filter(name => name !== lastTimeIndex || !isPreallocated)
    const {all, failed} = await kafka.dumpLog('--files', names.map(name => volume.path(name)).join(','))
    expect(all).not.toMatch(COMPLAINT)
    expect(failed).toBe(false)
  })

  it.each(
    sampled([
      ['clean', 'crashed'],
      ['crashed', 'crashed-older'],
    ]),
  )('random damage: %s', {timeout: 20 * 60_000}, async (state, older) => {
    const dirs = {intact: join(work, state), older: join(work, older)}
    const trials = await runTrials(dirs, await trialOn(kafka, () => copy(state).dir), {
      seed: state,
      count: sized({long: 20, large: 100}),
      kindOf,
    })
    const found = await tally(dirs, trials)
    console.log(`Kafka, ${state}: ${tallyText(found)}`)
    expectAgreement(found, UNSEEN_LOSSES, /partition\.metadata/)
  })

  it('SIGKILL leaves no damage', async () => {
    const findings = await findingsIn(copy('crashed').dir)
    expect(findings.filter(finding => finding.verdict !== 'TORN')).toEqual([])
  })

  it.each(sampled(Object.entries(HARMLESS)))('harmless: %s', async (_, apply) => {
    const volume = copy()
    apply(volume)
    expect(await findingsIn(volume.dir)).toEqual([])
    const broker = await start(volume)
    expect([broker.started, loadedEnd(broker, 'orders-0')]).toEqual([true, 30])
    expect(await findingsIn(volume.dir), 'while Kafka runs').toEqual([])
  })

  it.each(sampled(DAMAGE))('%s: %s, Kafka: %s', async (name, verdict, action, apply) => {
    const volume = copy()
    const file = apply(volume)
    const finding = (await findingsIn(volume.dir)).find(f => f.file === file)
    expect([finding?.verdict, finding?.kafka?.action]).toEqual([verdict, action])

    if (DUMPABLE.test(file) && existsSync(volume.path(file))) {
      const {all, failed} = await kafka.dumpLog('--files', volume.path(file))
      expect.soft(failed || COMPLAINT.test(all), `kafka-dump-log: ${all.slice(-500)}`).toBe(!DUMP_LOG_MISSES[name])
    }

    const broker = await start(volume)
    const errors = () =>
      broker
        .output()
        .match(/^(\S+ ERROR |\S+Exception|Caused by).*$/gm)
        ?.slice(0, 5)
        .join('\n')
    if (action === 'refuses-to-start') return expect(broker.started, errors()).toBe(false)
    if (action === 'fails-log-dir') {
      await vi.waitFor(() => expect(broker.hasExited(), errors()).toBe(true), 60_000)
      return expect(broker.output()).toContain(`Error while reading checkpoint file ${volume.path(file)}`)
    }
    expect(broker.started, errors()).toBe(true)
    await broker.stop()
    const isDiscarded = /orders-0\.\w+-stray/.test(broker.output())
    expect(isDiscarded).toBe(action === 'discards-partition')
    if (isDiscarded || /middle segment/.test(name))
      expect((await verified(volume.dir)).code, 'after the start').not.toBe(0)
    const offset = finding?.kafka?.offset
    if (offset !== undefined) expect(loadedEnd(broker, file.split('/')[0])).toBe(offset)
    else if (!isDiscarded) expect(loadedEnd(broker, 'orders-0')).toBe(30)
    const remains = (await findingsIn(volume.dir)).some(f => f.file === file && f.why === finding?.why)
    expect(remains, 'the damage remains after a restart').toBe(action === 'none')
  })
})
