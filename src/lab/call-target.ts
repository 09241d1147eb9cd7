// Binds an engine's generated calls to the nodes of a cluster.
import {brokersOf} from '../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {nodeConfigs} from '../cluster/supervisor/files/plan.ts'
import {readSpec} from '../cluster/supervisor/files/spec.ts'
import type {Definition} from '../engines/defined/definition.ts'
import {generatedCallsOf} from '../engines/defined/generated-calls.ts'
import {nodeOf} from '../engines/defined/node.ts'
import {engineOf} from '../engines/index.ts'
import type {CallTarget} from '../workloads/generated/client.ts'

export function callTargetOf(snapshot: () => ClusterSnapshot): CallTarget {
  let definition: Definition | undefined
  return {
    async load() {
      definition = (await engineOf(snapshot())).definition
      return generatedCallsOf(definition, readSpec(snapshot().dir)?.engineOptions)
    },
    running() {
      const {dir} = snapshot()
      // Nodes may have been added or removed.
      const spec = readSpec(dir)
      const up = brokersOf(snapshot()).flatMap(({id, state}) => (state === 'up' ? id : []))
      const configs = spec ? nodeConfigs(dir, spec, dir).filter(({node}) => up.includes(node)) : []
      const cluster = {dir, options: spec?.engineOptions ?? {}}
      return new Map(configs.map(config => [config.node, definition && nodeOf(definition, config, cluster)]))
    },
  }
}
