// What a user of the lab waits for: start, failover, restart and a verdict.
import {join} from 'node:path'
import {chronikAside, chronikPath, ended, inScratch, withClusters} from './measure.mjs'

const VERDICT_WITHIN_MS = 600_000

/** Adds samples of `start`, `failover` and `restart` from one new cluster. */
export function measureLifecycle(setup, samples, kills) {
  return withClusters(async up => {
    const begun = performance.now()
    const here = await up(setup.flags, setup.env)
    samples.add(setup, 'start', performance.now() - begun)
    await chronikAside('topic', 'create', 'bench', '--partitions', '6', '--replication-factor', '3', ...here)
    for (let n = 0; n < kills; n++) samples.add(setup, 'failover', await failover(here))
    await chronikAside('kill', '--all', ...here)
    samples.add(setup, 'restart', (await chronikAside('start', ...here, '--timeout', '100s')).ms)
  })
}

/** Adds a sample of `verdict`. Throws unless the verdict is PASS. */
export function measureVerdict(setup, samples) {
  return inScratch(async dir => {
    const args = [chronikPath, 'verify', 'recovery', '--engine', setup.engine, '--out', join(dir, 'run')]
    samples.add(setup, 'verdict', (await ended(process.execPath, args, VERDICT_WITHIN_MS, setup.env)).ms)
  })
}

/** From the kill of the metadata leader until the next one serves, by the supervisor's clock. */
async function failover(here) {
  const {did, lines} = JSON.parse((await chronikAside('kill', '--leader', '--json', ...here)).stdout)
  await chronikAside('start', `n${did[0].node}`, ...here, '--timeout', '60s')
  const found = lines.map(line => /leads term \d+ after (\d+) ms/.exec(line)?.[1]).find(Boolean)
  if (!found) throw new Error(`no new leader: ${lines.join('; ')}`)
  return Number(found)
}
