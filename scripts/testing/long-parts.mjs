/**
 * The files of a part run in parallel; selection.mjs finds them by their names.
 * @typedef {object} Part
 * @property {string} about
 * @property {number} minutes Roughly how long it takes on two cores. This only decides which parts start first.
 * @property {boolean} [runsAlone] No other part runs at the same time. Kafka's parts need that, because its brokers
 *   fence each other when they get too little CPU time.
 * @property {number} [workers] How many files run at once, where tests mostly wait. By default, one for each core.
 * @property {boolean} [records] With `--record`, its tests store their runs in test/fixtures/runs.
 * @property {boolean} [downloadsWithNpm] Its tests need the user's extra root certificates for Node.js.
 */

/** @type {Record<string, Part>} The parts of `npm run test:long`. */
export const PARTS = {
  sweeps: {
    about: 'more seeds, crash images and corrupt inputs, and the planted bugs of the simulator',
    minutes: 6,
  },
  variants: {
    about: 'the slow cases of most features: every long file whose name has no other part',
    minutes: 20,
    workers: 3,
  },
  guides: {
    about: 'the slow cases of the guides and of explore; one guide runs Apache Kafka',
    minutes: 2,
    runsAlone: true,
  },
  'user-programs': {
    about: 'the slow cases of adapters and engine files',
    minutes: 6,
  },
  services: {
    about: 'the slow cases of verify app and of test clusters',
    minutes: 3,
  },
  'raft-mistakes': {
    about: "rapid faults and Raft's events find the mistakes that are planted in a Raft server",
    minutes: 9,
    records: true,
  },
  claims: {
    about: 'no broken promise passes and no correct server fails, for all pairs of command, engine field and obstacle',
    minutes: 15,
  },
  'crash-bugs': {
    about: 'the crash search finds planted bugs, and its model agrees with ext4 and XFS',
    minutes: 6,
  },
  'planted-store': {
    about: 'the crash search finds the mistakes that are planted in a storage library, and passes it without them',
    minutes: 6,
  },
  'no-shortcuts': {
    about: 'the crash search and rapid faults give the planted mistakes the same verdict with --no-shortcuts',
    minutes: 9,
  },
  'self-test-plants': {
    about: 'the suites find the bugs that are planted in the embedded broker',
    minutes: 4,
    records: true,
  },
  'self-test-controls': {
    about: 'the suites pass harmless changes of the embedded broker, and fail bugs that they once missed',
    minutes: 4,
    records: true,
  },
  usage: {
    about: 'clusters of many kinds, deadlines, the files of old releases, other clients, and npm install',
    minutes: 7,
    downloadsWithNpm: true,
    workers: 3,
  },
  tooling: {
    about: 'the committed binaries match their sources, and the workflows are valid; needs micromamba',
    minutes: 2,
  },
  'busy-machine': {
    about: 'no false failure with few CPUs or much load; it runs alone, because it takes the CPUs from other tests',
    minutes: 1,
    runsAlone: true,
  },
  kafka: {
    about: 'Apache Kafka; needs Java and Maven',
    minutes: 5,
    runsAlone: true,
  },
  brokers: {
    about: 'etcd, NATS, RabbitMQ and Consul; needs Go and micromamba',
    minutes: 5,
    workers: 3,
  },
  'oldest-brokers': {
    about: 'each kind of test on the oldest supported etcd and NATS; needs Go and micromamba',
    minutes: 1,
  },
  'oldest-kafka': {
    about: 'each kind of test on the oldest supported Apache Kafka; needs Java and Maven',
    minutes: 2,
    runsAlone: true,
  },
  damage: {
    about: 'the predictions of wal verify against starts of the four brokers on damaged files',
    minutes: 5,
    workers: 3,
  },
  remedies: {
    about: 'the steps of wal verify, carried out on the four brokers',
    minutes: 5,
    workers: 4,
  },
  findings: {
    about: 'the findings in NATS, etcd, RabbitMQ and commands; needs Go, and RabbitMQ or micromamba',
    minutes: 1,
    records: true,
  },
  'program-findings': {
    about: 'the findings in examples/programs; needs Go, Rust, Maven, Python, micromamba, and apt-get on Debian 12',
    minutes: 2,
    downloadsWithNpm: true,
  },
  'kafka-findings': {
    about: 'the bugs of Apache Kafka in docs/findings.md; needs Java and Maven',
    minutes: 1,
    records: true,
    runsAlone: true,
  },
  'kafka-durability': {
    about: 'the losses that verify durability shows on Apache Kafka, and its advice; needs Java and Maven',
    minutes: 1,
    records: true,
    runsAlone: true,
  },
}
