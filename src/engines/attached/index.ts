import type {AttachedOptions, ExecVerb} from '../../base/contracts/attached.ts'
import type {EngineOptions} from '../../base/contracts/engine.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import type {AttachedEngine} from '../engine.ts'
import {trackingPrefix} from '../write-tracking.ts'
import {commandFor, lossyProgram, runCommand} from './command.ts'
import {commandEnvironment, withoutSecrets} from './environment.ts'
import {AttachedNodeMonitor} from './monitor.ts'

const WITHIN_MS = 60_000
/** There may be many files. */
const FETCH_MS = 90_000
const OUTPUT_MAX = 200

/** Nodes that chronik did not start, on this machine or another. */
export const attached: AttachedEngine = {
  name: 'attached',
  monitor(node, incarnation, {options}) {
    const {nodes} = optionsOf(options)
    const self = nodes.find(n => n.node === node.node) ?? {node: node.node, ...node.kafka}
    return new AttachedNodeMonitor(node, incarnation, self, optionsOf(options))
  },
  async run(verb, node, {options}, {dir, signal}) {
    const why = whyNot(verb, options)
    if (why !== undefined) throw new ChronikError('CHRONIK_NO_COMMAND', EXIT.labState, `n/a here: ${why}.`)
    const {exec, cwd, shift = 0} = optionsOf(options)
    const broker = node.node - shift
    const lossy = verb === 'start' ? await trackingPrefix(node, lossyProgram(exec.start ?? '')) : []
    const command = commandFor(exec[verb] ?? '', {node: broker, ...node.kafka, dir, lossy})
    const env = commandEnvironment(process.env, optionsOf(options))
    const ran = await runCommand(command, {cwd, env, withinMs: verb === 'fetch' ? FETCH_MS : WITHIN_MS, signal})
    const shown = (text: string): string => withoutSecrets(text, env, optionsOf(options))
    return {...ran, output: shown(ran.output), command: shown(command)}
  },
}

/** Why a verb is not available, and how to enable it; undefined if it is available. */
export function whyNot(verb: ExecVerb, options: EngineOptions): string | undefined {
  if (optionsOf(options).exec[verb] !== undefined) return undefined
  return `chronik did not start these nodes, and was given no command for ${verb} (cluster attach --exec ${verb}='CMD')`
}

/** For display: `exit 255 after 12 ms: ssh: connect to host …` */
export function describeExit({
  code,
  why,
  ms,
  output,
}: {
  code?: number
  why?: string
  ms: number
  output: string
}): string {
  const said = oneLine(output.trim().split('\n').at(-1) ?? '').slice(0, OUTPUT_MAX)
  return `${why ?? `exit ${code}`} after ${Math.round(ms)} ms${said ? `: ${said}` : ''}`
}

function optionsOf({attached: found}: EngineOptions): AttachedOptions {
  return found ?? {nodes: [], exec: {}, cwd: '/'}
}
