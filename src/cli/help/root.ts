import {withInvocation} from '../invocation.ts'

/** The first screen: 24 lines of 80 columns. */
export const ROOT_HELP = `Inject faults into a local Kafka-compatible cluster and check for data loss.

learn    chronik tour                 a guided tour of Raft failure and recovery
start    chronik cluster up           start 3 nodes; then topic, produce, load
break    chronik kill --leader        or: stop pause partition link disk clock
         chronik heal                 undo faults; use start for killed nodes
inspect  chronik dashboard            watch the cluster and inject faults live
         chronik wal dump             show records on disk; or: hardstate logs
test     chronik verify recovery      kill and restart nodes, then check data
         chronik verify durability    find which incidents lose data, and why
         chronik verify ls            list suites; verify app tests a service
report   chronik report open          open the last report in a browser
         chronik report shrink        reduce a failed chaos run to a short lab
extend   chronik lab new my-test      write a test; run it: verify ./my-test.ts

More: cluster (status ls down purge add remove replace attach) repair quorum
      consume events mark wal (ls verify diff) restart resume request fault
      nemesis report (show compare merge) explore sim engine doctor autocomplete

Select NODES with 1 2 3, --leader --follower --followers --random --minority
--majority or --all, and a cluster with -c NAME. Use --json for JSON output.
chronik COMMAND -h · chronik help selectors | exit-codes | environment | files
`

/** The last line of the first screen: the existing clusters, or how to create one. */
export function rootFooter(clusters: ReadonlyArray<{name: string; state: string; engine: string}>): string {
  if (clusters.length === 0) return `\nNo clusters yet. Start here:  ${withInvocation('chronik cluster up')}\n`
  const width = Math.max(...clusters.map(c => c.name.length))
  return `\n${clusters.map(c => `  ${c.name.padEnd(width)}  ${c.state}  ${c.engine}`).join('\n')}\n`
}
