// Runs a lab on a command. No cluster starts, so the lab has only `crashStates` and its own checks.
import {UsageError} from '../base/errors.ts'
import {REDACTED, redactText} from '../base/secrets.ts'
import {parseDuration} from '../base/units.ts'
import type {CrashCommand} from '../contracts/crash-search.ts'
import type {Lab} from '../lab/api.ts'
import {CommandCrashStates} from '../lab/crash-command/crash-states.ts'
import {withAbsolutePrograms} from '../lab/crash-command/shell-programs.ts'
import {COMMAND_PARTS} from '../report/request.ts'
import {emit, type HostEnd, searchHostOf} from './hosting.ts'
import type {HostedRun} from './resolved-run.ts'
import {CRASH_POINTS} from './suites.ts'
import {contextWithoutCluster, runWithoutCluster} from './without-cluster.ts'

/** The flags replace the parts of the lab's own command. Undefined: the lab runs on a cluster. */
export function commandOf({request, cluster}: HostedRun, {about}: Lab): CrashCommand | undefined {
  const [setup, run, check] = COMMAND_PARTS.map(part => {
    const text = request[part] ?? about.command?.[part]
    if (text?.includes(REDACTED)) throw new UsageError(`Reports and labs do not store secrets. Add --${part} CMD`)
    return text && withAbsolutePrograms(text, process.cwd())
  })
  if (!run && !check && !setup) return undefined
  if (!run || !check) throw new UsageError('A command needs both --run and --check.')
  if (cluster || request.engine !== undefined)
    throw new UsageError(`${about.name} tests a command, so it takes no cluster or engine.`)
  const {commandTimeout} = request
  return {setup, run, check, timeoutMs: commandTimeout ? parseDuration(commandTimeout) : about.command?.timeoutMs}
}

export async function onCommand(
  run: HostedRun,
  lab: Lab,
  command: CrashCommand,
  signal: AbortSignal,
): Promise<HostEnd> {
  const crashStates = new CommandCrashStates(command, {
    ...searchHostOf(run, signal, () => context),
    env: run.commandEnv ?? process.env,
    recorded: run.lab.typed === CRASH_POINTS ? {continuation: run.continuation} : undefined,
  })
  const context = contextWithoutCluster(run, lab, signal, 'tests a command', {crashStates})
  const shown = (text: string): string => redactText(text).shown
  const texts = {setup: command.setup && shown(command.setup), run: shown(command.run), check: shown(command.check)}
  emit({say: 'cluster', cluster: {scratch: true, name: 'command', nodes: 1, engine: 'command', command: texts}})
  const end = await runWithoutCluster(lab, context, signal, () => crashStates.close())
  return {...end, findings: crashStates.findings}
}
