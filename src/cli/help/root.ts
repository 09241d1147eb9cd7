/** The first screen: 24 lines of 80 columns. */
export const ROOT_HELP = `Kill the nodes of a local Kafka-compatible Raft cluster; prove nothing was lost.

learn    chronik tour                 break a cluster, and see how Raft mends it
start    chronik cluster up           3 nodes on this machine, in about a second
         chronik topic create orders  and write to it: produce, consume, load
break    chronik kill --leader        or: stop pause partition link disk clock
         chronik heal                 undo it; start brings killed nodes back
look     chronik dashboard            live, with a key for each of these faults
         chronik wal dump             what is on the disk; or: hardstate logs
prove    chronik verify recovery      kill, restart; a verdict with evidence
         chronik report open          its report, in the browser
         chronik verify app           your own service, while brokers die
write    chronik lab new my-test      a test of your own: verify ./my-test.ts

More: cluster (status ls down purge add remove replace attach) repair quorum
      events mark wal (ls verify diff) restart resume fault nemesis damage
      report (show compare merge bundle) sim engine doctor autocomplete

NODES are 1 2 3, or --leader --follower --followers --random --minority
--majority --all. A cluster is -c NAME (default). --json works everywhere.
chronik COMMAND -h · chronik help selectors | exit-codes | environment | files
`

/** The last line of the first screen: what there is, or where to begin. */
export function rootFooter(clusters: ReadonlyArray<{name: string; state: string; engine: string}>): string {
  if (clusters.length === 0) return '\nNothing runs yet. Start here:  chronik cluster up\n'
  const width = Math.max(...clusters.map(c => c.name.length))
  return `\n${clusters.map(c => `  ${c.name.padEnd(width)}  ${c.state}  ${c.engine}`).join('\n')}\n`
}
