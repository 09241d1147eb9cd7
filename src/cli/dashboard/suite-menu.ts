import {lacksOfSize, unmetNeed} from '../../base/contracts/capabilities.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {contractOf} from '../../engines/index.ts'
import {SCENARIOS, SUITES, type Suite, tooFewNodes, UPGRADE, whyNotFor} from '../../run/suites.ts'
import type {MenuItem} from '../tui/menu.ts'
import {lacksOfCluster} from './lacks.ts'

/** Every suite. `temporaryCommand` gives the command for one that cannot run on an existing cluster. */
export function suiteMenu(snapshot: ClusterSnapshot, temporaryCommand: (suite: string) => string): MenuItem[] {
  return SUITES.map(suite => {
    const {name, proves = ''} = suite
    const item = {name, summary: proves, command: `chronik verify ${name}`, fields: []}
    if (name === UPGRADE) return {...item, kind: 'command', whyNot: 'needs two releases (--engine and --to)'}
    if (!suite.damages && name !== SCENARIOS) return {...item, kind: 'suite', whyNot: whyNotOn(snapshot, suite)}
    return {
      ...item,
      kind: 'command',
      summary: `${proves} Runs on a temporary cluster.`,
      command: temporaryCommand(name),
      whyNot: snapshot.attached ? 'needs a temporary cluster' : whyNotFor(suite, contractOf(snapshot)),
    }
  })
}

function whyNotOn(snapshot: ClusterSnapshot, suite: Suite): string | undefined {
  const controllers = snapshot.controllers?.length ?? 0
  const nodes = snapshot.nodes.length - controllers
  const lacks = {...lacksOfCluster(snapshot), ...lacksOfSize(nodes, controllers)}
  return unmetNeed(lacks, suite.requires)?.reason ?? tooFewNodes(suite, {nodes, controllers})
}
