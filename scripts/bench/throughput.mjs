// Produce throughput with acks=all. All clusters stay up, so each is warmed up once and their windows can alternate.
import {interleaved} from './figures.mjs'
import {withJavaProducer} from './java-producer.mjs'
import {chronikAside, ended, largestMegabytes, nodesOf, withClusters} from './measure.mjs'
import {KAFKA_DEFAULT_JVM} from './setups.mjs'

/** Seconds of load before each window, in which the producer connects and fills its buffer. */
const LEAD_IN = 2
/** Kafka's default segment size. Deleted topics go at once, not a minute later in the window of another cluster. */
const KAFKA_FLAGS = ['--set', 'log.segment.bytes=1073741824', '--set', 'log.segment.delete.delay.ms=500']

/**
 * Adds samples of `synced` and, for Kafka, `unsynced`, each with its latencies, and of `memory`. Returns a line for
 * each Kafka cluster with the JVM options of its running process.
 */
export function measureThroughput(setups, samples, {jars, runs, warmup, ...load}) {
  return withJavaProducer(jars, produce =>
    withClusters(async up => {
      const cases = []
      const jvms = []
      for (const setup of setups)
        await samples.attempt(setup, async () => {
          const isKafka = setup.engine === 'kafka'
          const here = await up([...setup.flags, ...(isKafka ? KAFKA_FLAGS : [])], setup.env)
          if (isKafka) jvms.push(`${setup.name}: ${await jvmOptionsOf(here)}`)
          // Java's optimising compiler needs the longest.
          const seconds = setup === KAFKA_DEFAULT_JVM ? 6 * warmup : warmup
          const {perSecond} = await measureWindow(produce, here, {...load, topic: 'warm-up', rate: 0, seconds})
          samples.add(setup, 'warm-up', perSecond)
          if (isKafka) cases.push({setup, here, metric: 'unsynced'})
          cases.push({setup, here, metric: 'synced', config: isKafka ? ['--set', 'flush.messages=1'] : []})
        })
      for (const [n, {setup, here, metric, config}] of interleaved(cases, runs).entries())
        await samples.attempt(setup, async () => {
          const result = await measureWindow(produce, here, {...load, topic: `window-${n}`, config})
          samples.add(setup, metric, result.perSecond)
          if (load.rate > 0) for (const p of ['p50', 'p99']) samples.add(setup, `${metric} ${p}`, result[p])
          samples.add(setup, 'memory', result.megabytes)
        })
      return jvms
    }),
  )
}

/** Each window has its own topic, so that all begin with an empty log and no dirty pages. */
async function measureWindow(produce, here, {topic, partitions, config = [], ...load}) {
  const layout = ['--partitions', `${partitions}`, '--replication-factor', '3']
  await chronikAside('topic', 'create', topic, ...layout, ...config, ...here)
  try {
    const bootstrap = nodesOf(here)
      .map(node => node.kafka)
      .join(',')
    await ended('sync', [])
    return {...(await produce({...load, bootstrap, topic, leadIn: LEAD_IN})), megabytes: largestMegabytes(here)}
  } finally {
    await chronikAside('topic', 'delete', topic, '--yes', ...here)
  }
}

async function jvmOptionsOf(here) {
  const {stdout} = await ended('ps', ['-ww', '-o', 'args=', '-p', `${nodesOf(here)[0].pid}`])
  return stdout
    .split(' ')
    .filter(word => /^-(server|X(?!X:SharedArchiveFile)|Djava)/.test(word))
    .join(' ')
}
