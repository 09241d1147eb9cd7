// Compares the predictions of `wal verify` with real starts of NATS. Installs it, which needs Go.
import {cpSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import type {JetStreamManager, StreamConfig} from '@nats-io/jetstream'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {sameJson} from '../../../src/base/same-json.ts'
import type {RecoveredLog} from '../../../src/engines/api.ts'
import {findProgram, installProgram} from '../../../src/engines/go-program.ts'
import {readStore} from '../../../src/engines/nats/disk/index.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {Home} from '../../helpers/chronik.ts'
import {expectAgreement, runTrials, tally, tallyText} from '../../helpers/damage-agreement.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {edit, empty, flipText, remove} from '../remedies/files.ts'
import {verified} from '../remedies/printed.ts'
import {RealNats} from './real-nats.ts'

const FAILURE = /\[FTL\] (.*)|^panic: (.*)/m
/** Without its newest block, or with an older copy of it, a store looks as it did at an earlier time. */
const UNDETECTABLE = /^(older|delete) \S+\.blk/
const home = new Home()
beforeAll(() => installProgram(NATS_SERVER, {options: {}, log() {}}), 600_000)
afterAll(() => home.remove())

/** The logs that are missing, or have other contents. Terms are left out, because a lone server raises them. */
function changed(expected: readonly RecoveredLog[], found: readonly RecoveredLog[]): string[] {
  const contents = (log: RecoveredLog | undefined) => log && [log.end, log.counters, log.records]
  const isKept = (log: RecoveredLog) => sameJson(contents(log), contents(found.find(({name}) => name === log.name)))
  return expected.filter(log => !isKept(log)).map(({name}) => name.replace(/ of \d.*/, ''))
}

it.each(
  sampled([
    ['clustered', 3, sized({long: 40, large: 200})],
    ['standalone', 1, sized({long: 30, large: 100})],
  ] as const),
)('wal verify agrees with a %s server on random damage', {timeout: 900_000}, async (mode, size, count) => {
  const work = tempDir(home.dir)
  const nats = new RealNats(findProgram(NATS_SERVER, {}), work, size)
  const dirs = await nats.write()
  cpSync(dirs.intact, join(work, 'unchanged'), {recursive: true})
  const {logs: expected = [], output} = await nats.recover(join(work, 'unchanged'))
  expect(expected.length, output).toBeGreaterThanOrEqual(3)
  expect(readStore(dirs.intact).nextSteps).toEqual([])

  const start = async (dir: string) => {
    const {logs, output} = await nats.recover(dir)
    if (!logs) return {started: false, note: FAILURE.exec(output)?.slice(1).join('') ?? 'its recovery does not end'}
    const lost = changed(expected, logs)
    return {started: true, lostData: lost.length > 0, note: lost.join(', ') || undefined}
  }
  const found = await tally(dirs, await runTrials(dirs, start, {count}))
  console.log(`NATS ${NATS_SERVER.latest}, ${mode}: ${tallyText(found)}`)
  expectAgreement(found, UNDETECTABLE, /^(delete|empty) \S+\/streams\/\S+\/1\.blk/)
})

describe.each(
  sampled(['SIGKILL', 'SIGTERM'] as const),
)('gaps in a stream, after %s and after the next start', signal => {
  type Change = (manager: JetStreamManager) => Promise<unknown>
  const MESSAGES = 110
  const block = (dir: string, number: number): string => join(dir, `jetstream/$G/streams/s/msgs/${number}.blk`)
  const deleting =
    (from: number, to: number): Change =>
    async ({streams}) => {
      for (let sequence = from; sequence <= to; sequence++) await streams.deleteMessage('s', sequence, false)
    }

  /** The limit makes blocks of about 30 messages. Sequences 20 to 70 have a subject of their own. */
  async function exitCodes(config: Partial<StreamConfig>, change: Change, damage?: (dir: string) => unknown) {
    const work = tempDir(home.dir)
    const [nats, dir] = [new RealNats(findProgram(NATS_SERVER, {}), work, 1), join(work, 'store')]
    const written = await nats.serve(dir, signal, async manager => {
      await manager.streams.add({name: 's', subjects: ['s.*'], max_bytes: 120_000, ...config})
      for (let n = 1; n <= MESSAGES; n++)
        await manager.jetstream().publish(n >= 20 && n <= 70 ? 's.middle' : 's.other', `message ${n} `.padEnd(1_000))
      await change(manager)
      return (await manager.streams.info('s')).state.messages
    })
    damage?.(dir)
    const before = (await verified(dir)).code
    const {state} = await nats.serve(dir, 'SIGTERM', ({streams}) => streams.info('s'))
    if (damage) expect(state.messages).toBeLessThan(written)
    return [before, (await verified(dir)).code]
  }

  it.each<[string, Partial<StreamConfig>, Change]>([
    ['no removal', {}, async () => {}],
    ['deleted messages', {}, deleting(25, 65)],
    ['the first messages deleted', {}, deleting(1, 40)],
    ['a purge', {}, ({streams}) => streams.purge('s')],
    ['a purge up to a sequence', {}, ({streams}) => streams.purge('s', {seq: 45})],
    ['a purge that keeps some', {}, ({streams}) => streams.purge('s', {keep: 5})],
    ['a purge of a subject', {}, ({streams}) => streams.purge('s', {filter: 's.middle'})],
    ['a limit on the count', {max_msgs: 35}, async () => {}],
    ['a limit on the size', {max_bytes: 50_000}, async () => {}],
    ['a limit for each subject', {max_msgs_per_subject: 3}, async () => {}],
  ])('%s exits 0', async (_, config, change) => {
    expect(await exitCodes(config, change)).toEqual([0, 0])
  })

  it.each<[string, (dir: string) => unknown]>([
    ['a missing middle block', dir => remove(block(dir, 2))],
    ['a missing first block', dir => remove(block(dir, 1))],
    ['an empty middle block', dir => empty(block(dir, 2))],
    ['a cut middle block', dir => edit(block(dir, 2), bytes => bytes.subarray(0, 5_000))],
    [
      'a changed message',
      dir => [flipText([block(dir, 2)], 'message 45 '), rmSync(join(block(dir, 2), '../index.db'), {force: true})],
    ],
  ])('%s does not', async (_, damage) => {
    expect(await exitCodes({}, deleting(100, 100), damage)).not.toContain(0)
  })

  it('a missing block before a deleted message does not', async () => {
    expect(await exitCodes({}, deleting(61, 61), dir => remove(block(dir, 2)))).not.toContain(0)
  })
})
