// `npm run bench -- wal`: the time that the `wal` commands take on a long log, for each engine's reader.
//   --engines LIST  installed engines. Default: embedded, kafka and nats.
//   --records N     default: 400,000
//   --bytes N       the size of each value. Default: 470
import {jetstream, jetstreamManager} from '@nats-io/jetstream'
import {connect} from '@nats-io/transport-node'
import {producePartition, recordBatch} from './kafka-wire.mjs'
import {bootstrapsOf, chronik, median, row, until, withCluster} from './measure.mjs'

const TOPIC = 'load'
/** NATS needs two nodes. Each has a replica. */
const NATS_NODES = 2
const IN_FLIGHT_BYTES = 500_000
const BATCH_BYTES = 16_384
const WITHIN_MS = 600_000
const COMMANDS = [
  ['wal', 'verify', '1'],
  ['wal', 'dump', '1', '--topic', TOPIC, '--tail', '5'],
]

export default async function wal({engines = ['embedded,kafka,nats'], records = 400_000, bytes = 470, runs = 3}) {
  const medianMs = args => `${median(Array.from({length: runs}, () => chronik(...args).ms)).toFixed(0)} ms`
  row('a command that reads no log', medianMs(['verify', 'ls']))
  for (const engine of engines.flatMap(list => list.split(',')))
    await withCluster(['--engine', engine, '--nodes', String(engine === 'nats' ? NATS_NODES : 1)], async here => {
      await (engine === 'nats' ? fillStream : fillTopic)(here, records, bytes)
      chronik('stop', '--all', ...here)
      for (const command of COMMANDS) row(`${engine}: ${command.join(' ')}`, medianMs([...command, ...here]))
    })
}

async function fillTopic(here, records, bytes) {
  chronik('topic', 'create', TOPIC, '--partitions', '1', ...here)
  const perBatch = Math.ceil(BATCH_BYTES / bytes)
  let written = 0
  const producer = producePartition({
    bootstraps: bootstrapsOf(here),
    topic: TOPIC,
    partition: 0,
    batch: recordBatch(perBatch, bytes),
    window: 16,
    onAcknowledged: () => {
      written += perBatch
    },
  })
  await until(`${records} writes`, () => written >= records, WITHIN_MS)
  await producer.stop()
}

async function fillStream(here, records, bytes) {
  const connection = await connect({servers: bootstrapsOf(here).map(({host, port}) => `${host}:${port}`)})
  try {
    await (await jetstreamManager(connection)).streams.add({name: TOPIC, subjects: [TOPIC], num_replicas: NATS_NODES})
    const stream = jetstream(connection, {timeout: WITHIN_MS})
    const value = Buffer.alloc(bytes, 'chronik ')
    const perAcknowledgement = Math.ceil(IN_FLIGHT_BYTES / (bytes + 100))
    for (let written = 1; written <= records; written++)
      if (written % perAcknowledgement === 0 || written === records) await stream.publish(TOPIC, value)
      else connection.publish(TOPIC, value)
  } finally {
    await connection.close()
  }
}
