/**
 * On two cores, a part takes at most 25 minutes. The files of a part run in parallel.
 * @typedef {object} Part
 * @property {string} about
 * @property {number} minutes Roughly how long it takes beside another part. This only decides which parts start first.
 * @property {boolean} [runsAlone] No other part runs at the same time. Kafka's parts need that, because its brokers
 *   fence each other when they get too little CPU time.
 * @property {string[]} [files] Test files that only this part runs.
 * @property {string[]} [repeats] Test files of CI that this part runs whole: at a larger size (test/helpers/sized.ts),
 *   and with their tests that have the tag `long`.
 * @property {(file: string) => boolean} [variantsOf] Instead of those: the files whose tests with the tag `long` it runs.
 * @property {number} [workers] How many files run at once, where tests mostly wait. By default, one for each core.
 */

const END_TO_END = /^test\/e2e\//
const GUIDES = /^test\/e2e\/(guides|explore)\.test/
const USER_PROGRAMS = /^test\/e2e\/(adapter-new|engine-.*|smallest-engine)\.test/
const SERVICES = /^test\/e2e\/(app|languages|testing)\.test/

/** @type {Record<string, Part>} The parts of `npm run test:long`. */
export const PARTS = {
  sweeps: {
    about: 'more seeds, crash images and corrupt inputs, and the planted bugs of the simulator',
    minutes: 5,
    files: ['test/embedded/sim/self-test.test.ts', 'test/mutants/trial.test.ts'],
    repeats: [
      'test/embedded/broker/kafka/consumer-groups.test.ts',
      'test/embedded/broker/kafka/fuzz.test.ts',
      'test/embedded/broker/kafka/mixed-groups.test.ts',
      'test/embedded/sim/many-seeds.test.ts',
      'test/embedded/sim/schedule-file.test.ts',
      'test/embedded/wal/crash-images.test.ts',
      'test/embedded/wal/rules.test.ts',
      'test/fuzz/decoders.test.ts',
      'test/fuzz/wal-images.test.ts',
      'test/inspect/hostile.test.ts',
      'test/crash/shape.test.ts',
      'test/crash/tracer/stacks.test.ts',
      'test/report/loss-is-reported.test.ts',
      'test/source-lines/damaged-binaries.test.ts',
      'test/supervisor/files/lock.test.ts',
      'test/tui/lines.test.ts',
    ],
  },
  modules: {
    about: 'the tests with the tag "long" that are not end-to-end tests',
    minutes: 4,
    variantsOf: file => !END_TO_END.test(file),
  },
  variants: {
    about: 'most end-to-end tests with the tag "long"',
    minutes: 14,
    variantsOf: file => END_TO_END.test(file) && ![GUIDES, USER_PROGRAMS, SERVICES].some(other => other.test(file)),
    workers: 3,
  },
  guides: {
    about: 'the tests with the tag "long" of the guides and of explore',
    minutes: 8,
    variantsOf: file => GUIDES.test(file),
  },
  'user-programs': {
    about: 'the tests with the tag "long" of adapters and engine files',
    minutes: 12,
    variantsOf: file => USER_PROGRAMS.test(file),
  },
  services: {
    about: 'the tests with the tag "long" of verify app and of test clusters',
    minutes: 8,
    variantsOf: file => SERVICES.test(file),
  },
  'raft-mistakes': {
    about: "rapid faults and Raft's events find the mistakes that are planted in a Raft server",
    minutes: 17,
    files: ['test/e2e/crash-events.test.ts'],
    repeats: ['test/e2e/rapid-faults.test.ts'],
  },
  'crash-bugs': {
    about: 'the crash search finds planted bugs, and its model agrees with ext4 and XFS',
    minutes: 13,
    files: ['test/e2e/crash-bugs.test.ts', 'test/file-systems/real.test.ts'],
    repeats: ['test/file-systems/same-rules.test.ts'],
  },
  'planted-store': {
    about: 'the crash search finds the mistakes that are planted in a storage library, and passes it without them',
    minutes: 14,
    repeats: ['test/e2e/planted-store.test.ts'],
  },
  'no-shortcuts': {
    about: 'the crash search gives each planted mistake the same verdict with --no-shortcuts',
    minutes: 25,
    files: ['test/e2e/no-shortcuts-library.test.ts', 'test/e2e/no-shortcuts-servers.test.ts'],
  },
  'self-test-plants': {
    about: 'the suites find the bugs that are planted in the embedded broker',
    minutes: 11,
    files: ['test/e2e/self-test-plants.test.ts'],
  },
  'self-test-controls': {
    about: 'the suites pass harmless changes of the embedded broker, and fail bugs that they once missed',
    minutes: 6,
    files: ['test/e2e/self-test-controls.test.ts', 'test/e2e/written-bugs.test.ts'],
  },
  usage: {
    about: 'clusters of many kinds, deadlines, the files of old releases, other clients, and npm install',
    minutes: 17,
    files: ['test/e2e/ordinary.test.ts', 'test/e2e/compat.test.ts', 'test/e2e/deadline.test.ts'],
    // CI skips the tests of a client that is not installed. Here, that makes the part incomplete.
    repeats: ['test/e2e/package.test.ts', 'test/e2e/client-libraries.test.ts', 'test/e2e/kcat.test.ts'],
    workers: 3,
  },
  tooling: {
    about: 'the committed binaries match their sources, and the workflows are valid; needs micromamba',
    minutes: 3,
    files: ['test/tooling/binaries.test.ts', 'test/tooling/workflows.test.ts'],
  },
  'busy-machine': {
    about: 'no false failure with few CPUs or much load; it runs alone, because it takes the CPUs from other tests',
    minutes: 6,
    runsAlone: true,
    files: ['test/e2e/busy.test.ts'],
  },
  kafka: {
    about: 'Apache Kafka; needs Java and Maven',
    minutes: 11,
    runsAlone: true,
    files: ['test/e2e/kafka.test.ts', 'test/e2e/kafka-controllers.test.ts', 'test/e2e/kafka-secured.test.ts'],
  },
  brokers: {
    about: 'etcd, NATS and RabbitMQ; needs Go, and RabbitMQ or micromamba',
    minutes: 13,
    files: [
      'test/e2e/etcd.test.ts',
      'test/e2e/etcd-no-fsync.test.ts',
      'test/e2e/nats.test.ts',
      'test/e2e/rabbitmq.test.ts',
    ],
    workers: 3,
  },
  'oldest-brokers': {
    about: 'each kind of test on the oldest supported etcd and NATS; needs Go and micromamba',
    minutes: 13,
    files: ['test/releases/etcd.test.ts', 'test/releases/nats.test.ts'],
  },
  'oldest-kafka': {
    about: 'each kind of test on the oldest supported Apache Kafka; needs Java and Maven',
    minutes: 13,
    runsAlone: true,
    files: ['test/releases/kafka.test.ts'],
  },
  damage: {
    about: 'the predictions of wal verify against starts of the four brokers on damaged files',
    minutes: 10,
    files: [
      'test/e2e/etcd-damage.test.ts',
      'test/e2e/nats-damage.test.ts',
      'test/e2e/rabbitmq-damage.test.ts',
      'test/engines/kafka/disk/differential.test.ts',
      'test/engines/kafka/disk/memory.test.ts',
    ],
    workers: 3,
  },
  remedies: {
    about: 'the steps of wal verify, carried out on the four brokers',
    minutes: 15,
    files: [
      'test/remedies/etcd.test.ts',
      'test/remedies/kafka.test.ts',
      'test/remedies/nats-consumers.test.ts',
      'test/remedies/nats.test.ts',
      'test/remedies/rabbitmq.test.ts',
    ],
    workers: 4,
  },
  findings: {
    about: 'the findings in NATS, etcd, RabbitMQ and commands; needs Go, and RabbitMQ or micromamba',
    minutes: 16,
    files: ['test/findings/etcd.test.ts', 'test/findings/nats.test.ts', 'test/findings/others.test.ts'],
  },
  'program-findings': {
    about: 'the findings in examples/programs; needs Go, Rust, Maven, Python, micromamba, and apt-get on Debian 12',
    minutes: 13,
    files: ['test/findings/other-programs.test.ts', 'test/findings/packaged-programs.test.ts'],
  },
  'kafka-findings': {
    about: 'the bugs of Apache Kafka in docs/findings.md; needs Java and Maven',
    minutes: 11,
    runsAlone: true,
    files: ['test/findings/kafka-known.test.ts', 'test/findings/kafka-new.test.ts'],
  },
  'kafka-durability': {
    about: 'the losses that verify durability shows on Apache Kafka, and its advice; needs Java and Maven',
    minutes: 8,
    runsAlone: true,
    files: ['test/findings/kafka-durability.test.ts'],
  },
}
