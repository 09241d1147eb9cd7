import {cpSync, existsSync, mkdtempSync, readFileSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {dirname, join} from 'node:path'
import {afterAll, afterEach, beforeAll, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../src/base/random.ts'
import {cacheDir} from '../../src/engines/kafka/find.ts'
import {kafka} from '../../src/engines/kafka/index.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {ownCluster, tryCommands} from '../ordinary/own-cluster.ts'
import {everyPair, inWords, settingsFor, type Use} from '../ordinary/uses.ts'

// `npm test` tries a few quick uses, others after each change of the sources; `npm run test:long -- --part ordinary`
// tries them all.
const whole = process.env.CHRONIK_ORDINARY !== undefined
const seed = Number(process.env.CHRONIK_ORDINARY_SEED ?? new SeededRandom(sources()).below(1_000))
const hasKafka = (await kafka.availability({kafkaHome: process.env.KAFKA_HOME})).available
const only = process.env.CHRONIK_ORDINARY_ONLY
const uses = (whole ? everyPair(seed) : drawn(everyPair(seed).filter(isQuick), 3)).filter(
  u => only === undefined || inWords(u).includes(only),
)

describe(`ordinary uses, seed ${seed}`, {timeout: whole ? 1_200_000 : 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  // The whole matrix takes an hour, and a failure may not come again: its evidence is kept.
  afterEach(({task}) => {
    if (whole && task.result?.state === 'fail' && existsSync(home.runs)) {
      const kept = mkdtempSync(join(tmpdir(), 'chronik-failed-use-'))
      cpSync(home.runs, kept, {recursive: true, verbatimSymlinks: true})
      process.stderr.write(`The runs of "${task.name}" are kept in ${kept}\n`)
    }
    rmSync(home.runs, {recursive: true, force: true})
  })
  afterAll(async () => {
    await home.remove()
  }, 60_000)

  const env = {XDG_CACHE_HOME: dirname(cacheDir())}
  const passes = async (...args: string[]): Promise<void> => {
    const done = await home.run(args, {env})
    const said = `chronik ${args.join(' ')}\n${done.stdout}${done.stderr}`.split('\n')
    expect(done.code, [...said.slice(0, 1), ...said.slice(-40)].join('\n')).toBe(0)
  }

  for (const use of uses)
    it.skipIf(use.engine === 'kafka' && !hasKafka)(inWords(use), async () => {
      const powerLoss = use.power === 'can be cut' ? ['--power-loss'] : []
      if (use.cluster === 'scratch') {
        const args = ['verify', use.what, '-n', String(use.nodes), '--engine', use.engine, ...powerLoss]
        if (use.what === 'transactions' && settingsFor(use).length > 0)
          expect((await home.run(args, {env})).stdout).toMatch(/n\/a .*flush.messages=1/)
        else await passes(...args)
        return
      }
      const cluster = await ownCluster(home, use, env)
      try {
        // Brokers make two topics of their own for the first transaction, which nobody can delete.
        const mayStay = (topic: string): boolean =>
          use.what === 'transactions' && /"(__consumer_offsets|__transaction_state)"/.test(topic)
        const topics = async (): Promise<string[]> => (await cluster.topics()).filter(topic => !mayStay(topic))
        const before = await topics()
        if (use.what === 'commands') await tryCommands(cluster, use)
        else if (use.what === 'compaction' && use.cluster === 'kept from 0e96de8')
          await expect(cluster.run(['verify', use.what, '--yes'])).rejects.toThrow(/n\/a .*cleaned every 30 s/)
        else await passes('verify', use.what, '-c', cluster.name, '--yes', ...powerLoss)
        expect(await topics(), 'its topics are what they were').toEqual(before)
        expect(await cluster.health(), 'all its nodes run').toBe('HEALTHY')
      } finally {
        await cluster.purge()
      }
    })
})

function isQuick(u: Use): boolean {
  return u.engine === 'embedded' && u.cluster !== 'two million records' && !['crash-points', 'storage'].includes(u.what)
}

function drawn(from: readonly Use[], count: number): Use[] {
  const random = new SeededRandom(seed)
  const left = [...from]
  return Array.from({length: count}, () => left.splice(random.below(left.length), 1)[0])
}

/** What the build was made from: the same sources draw the same uses. */
function sources(): string {
  return readFileSync(join(projectRoot, 'dist', '.built'), 'utf8')
}
