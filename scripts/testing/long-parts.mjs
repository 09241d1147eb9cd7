/**
 * @typedef {object} Part
 * @property {string} about
 * @property {number} [shards] Into how many shards it must be split to stay under 20 minutes on two cores.
 * @property {string[]} [files] Test files that run in this part only.
 * @property {string[]} [repeats] Test files of a shorter tier, which `env` makes more thorough.
 * @property {Record<string, string>} [env]
 */

/** @type {Record<string, Part>} The parts of `npm run test:long`, in their order. */
export const PARTS = {
  sweep: {
    about: '500 simulator seeds, determinism, every planted bug',
    files: ['test/embedded/sim/seeds.test.ts'],
    repeats: ['test/embedded/sim/many-seeds.test.ts'],
    env: {CHRONIK_SIM_SEEDS: '500'},
  },
  variants: {about: 'tests tagged "long": more sizes, seeds and suites'},
  properties: {about: 'the seeded sweeps that other tiers only sample', env: {CHRONIK_FULL_SWEEPS: '1'}},
  releases: {about: 'clusters, runs and labs of old releases', files: ['test/e2e/compat.test.ts']},
  images: {
    about: '500,000 crash images of a log',
    repeats: ['test/embedded/wal/crash-images.test.ts'],
    env: {CHRONIK_CRASH_IMAGES: '500000', CHRONIK_RECOVERY_CRASHES: '50000'},
  },
  fuzz: {
    about: '2,000,000 corrupt inputs for the decoders',
    repeats: ['test/fuzz/', 'test/embedded/broker/kafka/fuzz.test.ts'],
    env: {CHRONIK_FUZZ: '2000000'},
  },
  install: {
    about: 'npm install from a tarball and from git',
    repeats: ['test/e2e/package.test.ts'],
    env: {CHRONIK_INSTALL: '1'},
  },
  plants: {about: 'chronik sim --self-test'},
  'self-test': {about: 'chronik verify --self-test'},
  kafka: {about: 'real Apache Kafka', shards: 2, files: ['test/e2e/kafka.test.ts'], env: {CHRONIK_KAFKA: '1'}},
  'kafka-setups': {
    about: 'Apache Kafka with separate controllers, and attached with TLS and SASL',
    files: ['test/e2e/kafka-controllers.test.ts', 'test/e2e/kafka-secured.test.ts'],
    env: {CHRONIK_KAFKA: '1'},
  },
  'kafka-volume': {
    about: 'wal verify against Apache Kafka, on damaged data directories',
    files: ['test/kafka-volume/differential.test.ts', 'test/kafka-volume/memory.test.ts'],
  },
  'crash-points': {
    about: 'crash states of a store with each of 12 bugs, and of SQLite',
    files: ['test/e2e/crash-bugs.test.ts'],
  },
  'file-systems': {
    about: 'the power-loss model against real ext4 and XFS; needs root, loop devices and xfsprogs',
    files: ['test/file-systems/real.test.ts'],
    repeats: ['test/file-systems/same-rules.test.ts'],
    env: {CHRONIK_FILE_PROGRAMS: '500'},
  },
  nats: {about: 'real NATS servers; needs Go', files: ['test/e2e/nats.test.ts']},
  rabbitmq: {about: 'real RabbitMQ; needs it on PATH, or micromamba', files: ['test/e2e/rabbitmq.test.ts']},
  etcd: {
    about: 'real etcd clusters; needs Go',
    files: ['test/e2e/etcd.test.ts'],
  },
  'etcd-volume': {
    about: 'wal verify against etcd, on damaged data directories; needs Go',
    files: ['test/e2e/etcd-damage.test.ts'],
  },
  'nats-volume': {
    about: 'wal verify against NATS, on damaged data directories; needs Go',
    files: ['test/e2e/nats-damage.test.ts'],
  },
  'rabbitmq-volume': {
    about: 'wal verify against RabbitMQ, on damaged data directories; needs it on PATH, or micromamba',
    files: ['test/e2e/rabbitmq-damage.test.ts'],
  },
  'etcd-remedies': {about: 'the steps of wal verify on etcd; needs Go', files: ['test/remedies/etcd.test.ts']},
  'nats-remedies': {about: 'the steps of wal verify on NATS; needs Go', files: ['test/remedies/nats.test.ts']},
  'kafka-remedies': {
    about: 'the steps of wal verify on Apache Kafka; needs Java and Maven',
    files: ['test/remedies/kafka.test.ts'],
  },
  'rabbitmq-remedies': {
    about: 'the steps of wal verify on RabbitMQ; needs it on PATH, or micromamba',
    files: ['test/remedies/rabbitmq.test.ts'],
  },
  findings: {about: 'the bugs of real brokers in docs/findings.md', shards: 3, files: ['test/e2e/findings.test.ts']},
  ordinary: {about: 'every suite on clusters of many kinds', shards: 8, files: ['test/e2e/ordinary.test.ts']},
  busy: {about: 'starts and verdicts on a starved machine'},
  'mutant-tools': {
    about: 'the mutation tester, and three known mutants',
    files: ['test/mutants/trial.test.ts', 'test/e2e/written-bugs.test.ts'],
  },
  seeds: {about: '20,000 simulator seeds', shards: 25},
  mutants: {about: 'mutation testing; runs only when named'},
}
