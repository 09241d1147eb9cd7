import {dirname} from 'node:path'
import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import {nodeConfigs} from '../files/plan.ts'
import type {ClusterSpec} from '../files/spec.ts'
import type {Links} from '../links/links.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

/** Updates the node handles and links after a change of the specification's nodes. */
export async function followSpec(of: {
  spec: ClusterSpec
  dir: string
  /** Changed in place. */
  nodes: NodeHandle[]
  links: Links | undefined
  make(config: NodeConfig): NodeHandle
}): Promise<void> {
  const {spec, dir, nodes, links} = of
  const configs = nodeConfigs(dir, spec, dirname(nodes[0].config.controlPath))
  const left = nodes.filter(n => !configs.some(c => c.node === n.config.node))
  for (const n of left) nodes.splice(nodes.indexOf(n), 1)
  for (const config of configs) {
    const known = nodes.find(n => n.config.node === config.node)
    if (known) Object.assign(known.config, config)
    else nodes.push(of.make(config))
  }
  links?.nodes(configs)
  // Opens the links from a new node to the running ones.
  await Promise.all(nodes.filter(n => n.running).map(n => links?.up(n.config.node)))
}
