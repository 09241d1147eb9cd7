import {withInvocation} from '../invocation.ts'

/** The first screen: 24 lines of 80 columns. */
export const ROOT_HELP = `Crash a local cluster or a program, and find out whether data was lost.
Engines (-e): embedded (default), kafka, nats, rabbitmq, etcd, or your own file.

start    chronik cluster up           start 3 nodes; new to Raft? chronik tour
break    chronik kill --leader        or: stop pause partition link disk clock
         chronik heal                 undo faults; use start for killed nodes
inspect  chronik dashboard            watch the cluster and inject faults live
         chronik wal verify DIR       check a data directory; or: dump ls diff
test     chronik verify recovery      kill nodes, check data; more: verify ls
         chronik verify crash-points  crash a broker at every file operation
         chronik report open          open the last report in a browser
yours    chronik crash --adapter CMD  test a library; first: adapter new
         chronik engine new mine      test a server: verify all -e ./mine.ts
         chronik lab new my-test      write a test; run it: verify ./my-test.ts

More: cluster (status ls down purge add remove replace attach) topic produce sim
      consume load logs hardstate events mark restart resume repair quorum fault
      request transfer nemesis explore finding doctor autocomplete, verify app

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
