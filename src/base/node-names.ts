import type {NodeId} from './ids.ts'

/** At least this many consecutive ids are shown as a range. */
const RUN_MIN = 10

/** `n1 n2 n5`, in the order given; `n1-n19 n21 n22` in a large cluster. */
export function nodeNames(nodes: readonly NodeId[]): string {
  const runs: NodeId[][] = []
  for (const node of nodes) {
    const run = runs.at(-1)
    if (run?.at(-1) === node - 1) run.push(node)
    else runs.push([node])
  }
  return runs.flatMap(run => (run.length < RUN_MIN ? run.map(n => `n${n}`) : `n${run[0]}-n${run.at(-1)}`)).join(' ')
}
