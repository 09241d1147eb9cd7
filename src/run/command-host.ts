// Runs the crash search of a command or an adapter, or a lab that tests one. No cluster starts.

import type {CrashProgram} from '../base/contracts/crash-search.ts'
import {UsageError} from '../base/errors.ts'
import {secretsInShell} from '../base/redaction/collect.ts'
import {knownSecrets} from '../base/redaction/known-secrets.ts'
import {REDACTED} from '../base/secrets.ts'
import {parseDuration} from '../base/units.ts'
import type {Lab} from '../lab/api.ts'
import {COMMAND_PARTS} from '../lab/request.ts'
import type {ClusterReport} from '../lab/results.ts'
import {StepRecorder} from '../lab/step-recorder.ts'
import {variablesIn} from '../search/crash/subjects/directory/portable.ts'
import {withAbsolutePrograms} from '../search/crash/subjects/directory/shell-programs.ts'
import {CommandCrashStates} from '../search/crash/subjects/program-search.ts'
import {aborted, emit, type HostEnd, searchHostOf} from './hosting.ts'
import type {HostedRun} from './resolved-run.ts'
import {contextWithoutCluster, recorderOptionsOf, runGuarded, runWithoutCluster} from './without-cluster.ts'

/** The command that a run tests; undefined if there is none. The flags replace the parts of the lab's own command. */
export function commandOf(
  {request, cluster, commandEnv = process.env}: HostedRun,
  {about}: Lab,
): CrashProgram | undefined {
  // The adapter and the pair of run and check replace each other.
  const isReplaced = (part: string): boolean =>
    part === 'adapter'
      ? (request.run ?? request.check) !== undefined
      : part !== 'setup' && request.adapter !== undefined
  const [setup, run, check, adapter] = COMMAND_PARTS.map(part => {
    const text = request[part] ?? (isReplaced(part) ? undefined : about.command?.[part])
    if (text?.includes(REDACTED)) throw new UsageError(`Reports and labs do not store secrets. Add --${part} CMD`)
    return text && (part === 'adapter' ? text : withAbsolutePrograms(text, process.cwd()))
  })
  if (!run && !check && !setup && !adapter) return undefined
  if (cluster || request.engine !== undefined)
    throw new UsageError(`${about.name} tests a command, so it takes no cluster or engine.`)
  const timeoutMs = request.commandTimeout ? parseDuration(request.commandTimeout) : about.command?.timeoutMs
  const declared = about.command?.needsEnv ?? []
  const missing = declared.filter(name => commandEnv[name] === undefined)
  if (missing.length > 0)
    throw new UsageError(`${about.name} needs these environment variables, which are not set: ${missing.join(', ')}.`)
  const texts = [setup, run, check, adapter].filter(text => text !== undefined)
  knownSecrets.add(texts.flatMap(text => secretsInShell(text, process.cwd())))
  const names = [...new Set([...declared, ...variablesIn(texts, process.cwd(), commandEnv)])]
  const needsEnv = names.length > 0 ? names : undefined
  if (adapter && !run && !check) return {setup, adapter, timeoutMs, needsEnv}
  if (!run || !check || adapter) throw new UsageError('A command needs both --run and --check, or --adapter alone.')
  return {setup, run, check, timeoutMs, needsEnv}
}

/**
 * The search of `chronik crash`, and of `verify crash-points` with a command. `suite` only names the run: its code is
 * for a cluster. The two steps have the same ids and titles as there.
 */
export function searchCommand(
  run: HostedRun,
  suite: Lab,
  command: CrashProgram,
  signal: AbortSignal,
): Promise<HostEnd> {
  const recorder = new StepRecorder(recorderOptionsOf(run, suite, signal))
  const crashStates = crashStatesOf(run, command, signal, () => recorder)
  const search = async (): Promise<void> => {
    let isTraced = false
    await recorder.step({id: 'trace', title: 'file operations traced'}, async () => {
      isTraced = await crashStates.trace()
    })
    if (isTraced) await recorder.step({id: 'crash-states', title: 'a crash at each of them'}, () => crashStates.check())
  }
  return runOnCommand(crashStates, recorder, () => Promise.race([search(), aborted(signal)]))
}

/** Runs a user's lab, such as the regression test of a finding. It has only `crashStates` and its own checks. */
export function onCommand(run: HostedRun, lab: Lab, command: CrashProgram, signal: AbortSignal): Promise<HostEnd> {
  const crashStates: CommandCrashStates = crashStatesOf(run, command, signal, () => context)
  const context = contextWithoutCluster(run, lab, signal, {reason: 'tests a command', crashStates})
  return runOnCommand(crashStates, context, () => runGuarded(lab, context))
}

function crashStatesOf(
  run: HostedRun,
  command: CrashProgram,
  signal: AbortSignal,
  recorder: () => StepRecorder,
): CommandCrashStates {
  return new CommandCrashStates(command, {
    ...searchHostOf(run, signal, recorder, command),
    env: run.commandEnv ?? process.env,
    recorded: run.lab.isCrashSearch ? {continuation: run.continuation} : undefined,
  })
}

async function runOnCommand(
  crashStates: CommandCrashStates,
  recorder: StepRecorder,
  work: () => Promise<void>,
): Promise<HostEnd> {
  emit({say: 'cluster', cluster: commandReport(crashStates.command)})
  const end = await runWithoutCluster(recorder, work, () => crashStates.close())
  return {...end, findings: crashStates.findings}
}

/**
 * For compatibility with released reports, a command is described in the field `cluster`, as one node of the engine
 * `command`. No such cluster or engine exists.
 */
function commandReport(command: CrashProgram): ClusterReport {
  const texts = Object.fromEntries(
    COMMAND_PARTS.map(part => [part, command[part] && knownSecrets.redact(command[part])]),
  )
  return {scratch: true, name: 'command', nodes: 1, engine: 'command', command: texts}
}
