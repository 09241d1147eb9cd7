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

const END_TO_END = /\.e2e\.test\.ts$/
const GUIDES = /\/(guides|explore)\.e2e\.test/
const USER_PROGRAMS = /\/(adapter-new|engine-.*|smallest-engine)\.e2e\.test/
const SERVICES = /\/(app|languages|testing)\.e2e\.test/

/** @type {Record<string, Part>} The parts of `npm run test:long`. */
export const PARTS = {
  sweeps: {
    about: 'more seeds, crash images and corrupt inputs, and the planted bugs of the simulator',
    minutes: 5,
    files: ['test/broker/sim/self-test.long.test.ts', 'test/broker/mutants/trial.long.test.ts'],
    repeats: [
      'test/broker/server/kafka/consumer-groups.test.ts',
      'test/broker/server/kafka/fuzz.test.ts',
      'test/broker/server/kafka/mixed-groups.test.ts',
      'test/broker/sim/many-seeds.test.ts',
      'test/broker/sim/schedule-file.test.ts',
      'test/broker/wal/crash-images.test.ts',
      'test/broker/wal/rules.e2e.test.ts',
      'test/protocol/fuzz.test.ts',
      'test/broker/wal/fuzz.test.ts',
      'test/engines/wal/hostile.test.ts',
      'test/search/crash/shape.test.ts',
      'test/disk/tracer/stacks.e2e.test.ts',
      'test/report/loss-is-reported.test.ts',
      'test/disk/source-lines/damaged-binaries.test.ts',
      'test/cluster/supervisor/files/lock.test.ts',
      'test/cli/tui/lines.test.ts',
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
    files: ['test/search/crash/crash-events.long.test.ts'],
    repeats: ['test/labs/rapid-faults.e2e.test.ts'],
  },
  'crash-bugs': {
    about: 'the crash search finds planted bugs, and its model agrees with ext4 and XFS',
    minutes: 13,
    files: ['test/search/crash/crash-bugs.long.test.ts', 'test/disk/power-loss/file-systems/real.long.test.ts'],
    repeats: ['test/disk/power-loss/file-systems/same-rules.e2e.test.ts'],
  },
  'planted-store': {
    about: 'the crash search finds the mistakes that are planted in a storage library, and passes it without them',
    minutes: 14,
    repeats: ['test/search/crash/planted-store.e2e.test.ts'],
  },
  'no-shortcuts': {
    about: 'the crash search gives each planted mistake the same verdict with --no-shortcuts',
    minutes: 25,
    files: [
      'test/search/crash/no-shortcuts-library.long.test.ts',
      'test/search/crash/no-shortcuts-servers.long.test.ts',
    ],
  },
  'self-test-plants': {
    about: 'the suites find the bugs that are planted in the embedded broker',
    minutes: 11,
    files: ['test/run/self-test-plants.long.test.ts'],
  },
  'self-test-controls': {
    about: 'the suites pass harmless changes of the embedded broker, and fail bugs that they once missed',
    minutes: 6,
    files: ['test/run/self-test-controls.long.test.ts', 'test/broker/written-bugs.long.test.ts'],
  },
  usage: {
    about: 'clusters of many kinds, deadlines, the files of old releases, other clients, and npm install',
    minutes: 17,
    files: [
      'test/cli/ordinary/ordinary.long.test.ts',
      'test/compat/compat.long.test.ts',
      'test/run/deadline.long.test.ts',
    ],
    // CI skips the tests of a client that is not installed. Here, that makes the part incomplete.
    repeats: [
      'test/project/package.e2e.test.ts',
      'test/broker/client-libraries.e2e.test.ts',
      'test/broker/kcat.e2e.test.ts',
    ],
    workers: 3,
  },
  tooling: {
    about: 'the committed binaries match their sources, and the workflows are valid; needs micromamba',
    minutes: 3,
    files: ['test/project/binaries.long.test.ts', 'test/project/workflows.long.test.ts'],
  },
  'busy-machine': {
    about: 'no false failure with few CPUs or much load; it runs alone, because it takes the CPUs from other tests',
    minutes: 6,
    runsAlone: true,
    files: ['test/run/busy.long.test.ts'],
  },
  kafka: {
    about: 'Apache Kafka; needs Java and Maven',
    minutes: 11,
    runsAlone: true,
    files: [
      'test/engines/kafka/suites.long.test.ts',
      'test/engines/kafka/controllers.long.test.ts',
      'test/engines/kafka/secured.long.test.ts',
    ],
  },
  brokers: {
    about: 'etcd, NATS and RabbitMQ; needs Go, and RabbitMQ or micromamba',
    minutes: 13,
    files: [
      'test/engines/etcd/suites.long.test.ts',
      'test/engines/etcd/no-fsync.long.test.ts',
      'test/engines/nats/suites.long.test.ts',
      'test/engines/rabbitmq/suites.long.test.ts',
    ],
    workers: 3,
  },
  'oldest-brokers': {
    about: 'each kind of test on the oldest supported etcd and NATS; needs Go and micromamba',
    minutes: 13,
    files: ['test/engines/etcd/oldest-release.long.test.ts', 'test/engines/nats/oldest-release.long.test.ts'],
  },
  'oldest-kafka': {
    about: 'each kind of test on the oldest supported Apache Kafka; needs Java and Maven',
    minutes: 13,
    runsAlone: true,
    files: ['test/engines/kafka/oldest-release.long.test.ts'],
  },
  damage: {
    about: 'the predictions of wal verify against starts of the four brokers on damaged files',
    minutes: 10,
    files: [
      'test/engines/etcd/damage.long.test.ts',
      'test/engines/nats/damage.long.test.ts',
      'test/engines/rabbitmq/damage.long.test.ts',
      'test/engines/kafka/disk/differential.long.test.ts',
      'test/engines/kafka/disk/memory.long.test.ts',
    ],
    workers: 3,
  },
  remedies: {
    about: 'the steps of wal verify, carried out on the four brokers',
    minutes: 15,
    files: [
      'test/engines/remedies/etcd.long.test.ts',
      'test/engines/remedies/kafka.long.test.ts',
      'test/engines/remedies/nats-consumers.long.test.ts',
      'test/engines/remedies/nats.long.test.ts',
      'test/engines/remedies/rabbitmq.long.test.ts',
    ],
    workers: 4,
  },
  findings: {
    about: 'the findings in NATS, etcd, RabbitMQ and commands; needs Go, and RabbitMQ or micromamba',
    minutes: 16,
    files: ['test/findings/etcd.long.test.ts', 'test/findings/nats.long.test.ts', 'test/findings/others.long.test.ts'],
  },
  'program-findings': {
    about: 'the findings in examples/programs; needs Go, Rust, Maven, Python, micromamba, and apt-get on Debian 12',
    minutes: 13,
    files: ['test/findings/other-programs.long.test.ts', 'test/findings/packaged-programs.long.test.ts'],
  },
  'kafka-findings': {
    about: 'the bugs of Apache Kafka in docs/findings.md; needs Java and Maven',
    minutes: 11,
    runsAlone: true,
    files: ['test/findings/kafka-known.long.test.ts', 'test/findings/kafka-new.long.test.ts'],
  },
  'kafka-durability': {
    about: 'the losses that verify durability shows on Apache Kafka, and its advice; needs Java and Maven',
    minutes: 8,
    runsAlone: true,
    files: ['test/findings/kafka-durability.long.test.ts'],
  },
}
