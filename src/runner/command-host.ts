// Runs a lab on a command. No cluster starts, so the lab has only `crashStates` and its own checks.

import {UsageError} from '../base/errors.ts'
import {REDACTED, redactText} from '../base/secrets.ts'
import {parseDuration} from '../base/units.ts'
import type {CrashProgram} from '../contracts/crash-search.ts'
import {variablesIn} from '../crash/subjects/directory/portable.ts'
import {withAbsolutePrograms} from '../crash/subjects/directory/shell-programs.ts'
import {CommandCrashStates} from '../crash/subjects/program-search.ts'
import type {Lab} from '../lab/api.ts'
import {COMMAND_PARTS} from '../report/request.ts'
import {emit, type HostEnd, searchHostOf} from './hosting.ts'
import type {HostedRun} from './resolved-run.ts'
import {CRASH_POINTS} from './suites.ts'
import {contextWithoutCluster, runWithoutCluster} from './without-cluster.ts'

/** The flags replace the parts of the lab's own command. Undefined: the lab runs on a cluster. */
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
  const names = [...new Set([...declared, ...variablesIn(texts, process.cwd(), commandEnv)])]
  const needsEnv = names.length > 0 ? names : undefined
  if (adapter && !run && !check) return {setup, adapter, timeoutMs, needsEnv}
  if (!run || !check || adapter) throw new UsageError('A command needs both --run and --check, or --adapter alone.')
  return {setup, run, check, timeoutMs, needsEnv}
}

export async function onCommand(
  run: HostedRun,
  lab: Lab,
  command: CrashProgram,
  signal: AbortSignal,
): Promise<HostEnd> {
  const crashStates = new CommandCrashStates(command, {
    ...searchHostOf(run, signal, () => context),
    env: run.commandEnv ?? process.env,
    recorded: run.lab.typed === CRASH_POINTS ? {continuation: run.continuation} : undefined,
  })
  const context = contextWithoutCluster(run, lab, signal, 'tests a command', {crashStates})
  const texts = Object.fromEntries(COMMAND_PARTS.map(part => [part, command[part] && redactText(command[part]).shown]))
  emit({say: 'cluster', cluster: {scratch: true, name: 'command', nodes: 1, engine: 'command', command: texts}})
  const end = await runWithoutCluster(lab, context, signal, () => crashStates.close())
  return {...end, findings: crashStates.findings}
}
