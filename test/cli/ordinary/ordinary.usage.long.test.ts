import {cpSync, existsSync, mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {dirname, join} from 'node:path'
import {afterAll, afterEach, beforeAll, describe, expect, it} from 'vitest'
import {cacheDir} from '../../../src/engines/releases.ts'
import {Home} from '../../helpers/chronik.ts'
import {installedKafka} from '../../helpers/installed-kafka.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {ownCluster, tryCommands} from './own-cluster.ts'
import {SAMPLE} from './sample.ts'
import {everyPair, inWords, settingsFor, type Use} from './uses.ts'

const hasKafka = installedKafka() !== undefined
const uses = sized<readonly Use[]>({long: sampled(SAMPLE), large: everyPair(1)})

describe('ordinary uses', {timeout: 1_200_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  // A failure may not come again, so its evidence is kept.
  afterEach(({task}) => {
    if (task.result?.state === 'fail' && existsSync(home.runs)) {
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
    it(inWords(use), async ({skip}) => {
      skip(use.engine === 'kafka' && !hasKafka, 'needs Apache Kafka: chronik engine install kafka')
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
          await expect(cluster.run(['verify', use.what, '--yes'])).rejects.toThrow(/n\/a .* 30 s/)
        else await passes('verify', use.what, '-c', cluster.name, '--yes', '--waive', 'power-loss', ...powerLoss)
        expect(await topics(), 'its topics are what they were').toEqual(before)
        expect(await cluster.health(), 'all its nodes run').toBe('HEALTHY')
      } finally {
        await cluster.purge()
      }
    })
})
