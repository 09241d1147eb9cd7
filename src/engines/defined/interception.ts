// Decides whether a node's connections to its peers are intercepted, and starts it accordingly.
import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {builtLibrary} from '../../disk/tracer/library.ts'
import {availableMechanism} from '../../disk/tracer/mechanism.ts'
import {programAt} from '../../disk/tracer/program.ts'
import type {EngineNode} from '../api.ts'
import type {EngineCluster, NodeLaunch} from '../engine.ts'
import {withWriteTracking} from '../write-tracking.ts'
import type {Definition} from './definition.ts'

interface Start {
  config: NodeConfig
  node: EngineNode<string>
  launch: NodeLaunch
  /** The contents of its configuration files. */
  files: readonly string[]
}

async function interceptorOf(command: string): ReturnType<typeof availableMechanism> {
  const program = programAt(command)
  const chosen = await availableMechanism(program)
  // A cluster on plain disks must start without a C compiler.
  const lacksLibrary = 'mechanism' in chosen && chosen.mechanism === 'preload' && !builtLibrary(program)
  return lacksLibrary ? {whyNot: `there is no library for ${program.arch}`} : chosen
}

/** Adds write tracking too, because one tracer or library does both. */
export async function withInterception(
  {intercept, membership}: Pick<Definition, 'intercept' | 'membership'>,
  {routesFile}: EngineCluster,
  {config, node, launch, files}: Start,
): Promise<NodeLaunch> {
  const hasPeers = config.peers.length > 0 || membership !== undefined
  if (routesFile === undefined || intercept === undefined || !config.doors || !hasPeers)
    return withWriteTracking(config, launch)
  const chosen = intercept ? await interceptorOf(launch.command) : {whyNot: 'the engine sets `intercept: false`'}
  if ('mechanism' in chosen) return {...(await withWriteTracking(config, launch, routesFile)), interception: chosen}
  const numbers = new Set([...launch.args, ...Object.values(launch.env ?? {}), ...files].join(' ').match(/\b\d+\b/g))
  const bound = node.peers.flatMap(({listen}) => Object.values(listen).map(({port}) => port))
  const peerPorts = bound.filter(port => numbers.has(String(port)))
  return {...(await withWriteTracking(config, launch)), interception: {...chosen, peerPorts}}
}
