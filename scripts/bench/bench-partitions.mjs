// `npm run bench -- partitions`: how soon many partitions with three replicas are served, beside Apache Kafka in the same
// run: after they were created, after `up` of the stopped cluster, and after all nodes were killed and started. Served means that
// every partition has a leader, which tells where its log ends. --count N partitions (1,000), --runs N rounds (1).
import {areServed} from './kafka-wire.mjs'
import {bootstrapsOf, chronikPath, ended, largestMegabytes, median, row, until, withClusters} from './measure.mjs'
import {CHRONIK, KAFKAS} from './setups.mjs'

const SETUPS = [CHRONIK, ...KAFKAS]
const AIMS = {created: '2 ×', 'up again': '5 s for 1,000'}
const TOPIC = 'many'
const WITHIN_MS = 300_000

export default async function partitions({count = 1_000, runs = 1} = {}) {
  const figures = new Map()
  // No cluster is deleted before the last round is over. ext4 without a journal looks past every recently deleted inode
  // when it creates a file, so each round would pay for the thousands of files of the round before.
  await withClusters(async up => {
    for (let round = 0; round < runs; round++)
      for (const {name, flags, env} of SETUPS)
        try {
          await measured(await up(flags, env), count, (what, n) => add(figures, what, name, n))
        } catch (error) {
          row(`${name}, round ${round + 1}, not measured`, error.message.split('\n')[0])
        }
  })
  for (const [what, by] of figures) {
    const [ours, ...kafkas] = SETUPS.map(({name}) => by.get(name) && median(by.get(name)))
    const theirs = kafkas.includes(undefined) ? undefined : Math.min(...kafkas)
    const unit = what === 'memory of the largest node' ? 'MB' : 's'
    const shown = n => (n === undefined ? '-' : `${n.toFixed(unit === 's' ? 1 : 0)} ${unit}`)
    const ratio = ours === undefined || theirs === undefined ? '-' : `${(theirs / ours).toFixed(1)} ×`
    row(`${count} partitions, ${what}`, `${shown(ours)}, Kafka ${shown(theirs)}: ${ratio}`, AIMS[what])
    for (const [n, {name}] of KAFKAS.entries()) row(`  ${name}`, shown(kafkas[n]))
  }
}

function add(figures, what, name, n) {
  const by = figures.get(what) ?? new Map()
  figures.set(what, by)
  by.set(name, [...(by.get(name) ?? []), n])
}

async function measured(here, count, tell) {
  const [bootstrap] = bootstrapsOf(here)
  const order = (...words) =>
    ended(process.execPath, [chronikPath, ...words, ...here, '--timeout', `${WITHIN_MS / 1_000}s`], WITHIN_MS)
  /** Seconds from the order until every partition is served. */
  const timed = async (what, ...words) => {
    const begun = performance.now()
    await order(...words)
    const served = () => areServed(bootstrap, TOPIC, count).catch(() => false)
    await until(`${count} partitions served`, served, WITHIN_MS)
    tell(what, (performance.now() - begun) / 1_000)
  }
  try {
    await timed('created', 'topic', 'create', TOPIC, '--partitions', `${count}`, '--replication-factor', '3')
    tell('memory of the largest node', largestMegabytes(here))
    tell('down', (await order('cluster', 'down')).ms / 1_000)
    await timed('up again', 'cluster', 'up')
    await order('kill', '--all')
    await timed('started after a kill of all', 'start')
  } finally {
    await order('cluster', 'down')
  }
}
