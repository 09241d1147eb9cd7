// The clusters that benchmarks compare. Kafka always runs without the lab's proxies.

/** The default of KAFKA_JVM_PERFORMANCE_OPTS in Kafka's kafka-run-class.sh. */
const KAFKA_PERFORMANCE_OPTIONS = [
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  '-Djava.awt.headless=true',
]
/** The default of KAFKA_HEAP_OPTS in kafka-server-start.sh. */
const KAFKA_HEAP_OPTIONS = ['-Xmx1G', '-Xms1G']
const DIRECT = ['--set', 'links=direct']

const kafka = (name, jvmOptions) => ({
  name,
  engine: 'kafka',
  flags: ['--engine', 'kafka', ...DIRECT],
  env: {CHRONIK_KAFKA_JVM_OPTS: jvmOptions.join(' ')},
})

export const CHRONIK = {name: 'chronik', engine: 'embedded', flags: []}
export const CHRONIK_DIRECT = {name: 'chronik, no proxies', engine: 'embedded', flags: DIRECT}
export const KAFKA_LAB_JVM = kafka('Kafka, lab JVM options', [])
export const KAFKA_DEFAULT_JVM = kafka('Kafka, default JVM options', [
  ...KAFKA_HEAP_OPTIONS,
  ...KAFKA_PERFORMANCE_OPTIONS,
])
export const KAFKAS = [KAFKA_LAB_JVM, KAFKA_DEFAULT_JVM]
