// Starts a Kafka node as the only voter of its quorum, and reads what it has recovered.
import type {LoneRecovery, LoneRunner} from '../../../base/contracts/lone-node.ts'
import type {Program} from '../../../base/contracts/reusable-process.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {type EngineNode, isOlder} from '../../api.ts'
import {findKafka, type KafkaInstall} from '../find.ts'
import {javaEnv, javaFolder, warmJavaArgs} from '../jvm.ts'
import {propertiesText} from '../properties.ts'
import {SharedJvm} from '../warm-jvm.ts'
import {partitionsIn, raiseHighWatermarks, readBeforeStart, readLogs} from './disk.ts'
import {Progress} from './progress.ts'
import {loneProperties, removesRecords} from './settings.ts'

/** Older releases refuse a `quorum-state` with other voters, or cannot check retention early. */
const OLDEST = '3.9'
const AFTER_START_MS = 5_000
/** A coordinator that has not loaded its log by then is not checked. */
const COORDINATORS_MS = 1_500
const NOT_APPLICABLE = {result: 'not applicable'} as const

/** By command. The runners of one process share a JVM, its memory and its compiled code. */
const jvms = new Map<string, {jvm: SharedJvm; runners: Set<object>}>()

export async function loneRunner(node: EngineNode): Promise<LoneRunner<EngineNode> | undefined> {
  const install = findKafka(node.options)
  const properties = loneProperties(node, install.version)
  const defaults = (name: string): string[] => (`log.${name}` in properties ? [properties[`log.${name}`]] : [])
  if (isOlder(install.version, OLDEST) || removesRecords(defaults)) return undefined
  const command = commandOf(install, node)
  const key = JSON.stringify(command)
  const {jvm, runners} = jvms.get(key) ?? {jvm: new SharedJvm(command), runners: new Set<object>()}
  const runner: LoneRunner<EngineNode> = {
    recover: (crashed, {signal}) => recover(jvm, crashed, install.version, signal),
    async close() {
      if (!runners.delete(runner) || runners.size > 0) return
      jvms.delete(key)
      await jvm.close()
    },
  }
  jvms.set(key, {jvm, runners: runners.add(runner)})
  if (await jvm.isUsable()) return runner
  await runner.close()
  return undefined
}

function commandOf(install: KafkaInstall, node: EngineNode): Program {
  const args = warmJavaArgs(install, node)
  return {command: install.java, args, env: {...process.env, MALLOC_ARENA_MAX: '2', ...javaEnv(javaFolder(), node.dir)}}
}

async function recover(jvm: SharedJvm, node: EngineNode, release: string, signal: AbortSignal): Promise<LoneRecovery> {
  // Only voters fsync the metadata log. A broker would delete the partitions that its own copy lacks.
  if (!node.roles.includes('controller')) return NOT_APPLICABLE
  const before = readBeforeStart(node.dir)
  raiseHighWatermarks(node.dir)
  const progress = new Progress({isBroker: node.roles.includes('broker')})
  const stop = await jvm.start(propertiesText(loneProperties(node, release)), event => progress.take(event))
  if (!stop) return NOT_APPLICABLE
  // The time may have run out while the JVM was replaced.
  const isLate = signal.aborted
  const until = (isDone: () => boolean, withinMs: number): Promise<unknown> =>
    timeoutClock.until(() => signal.aborted || progress.hasFailed || isDone(), {withinMs, everyMs: 10})
  try {
    await until(() => progress.hasStarted, Infinity)
    await until(() => progress.hasRecovered, AFTER_START_MS)
    const internal = partitionsIn(node.dir).filter(({topic}) => topic.startsWith('__'))
    await until(() => internal.every(({name}) => progress.coordinators.has(name)), COORDINATORS_MS)
  } finally {
    await stop()
  }
  const failure = isLate ? NOT_APPLICABLE : progress.failure()
  if (failure) return failure
  const logs = await readLogs(node.dir, before, progress)
  return logs ? {result: 'recovered', logs} : NOT_APPLICABLE
}
