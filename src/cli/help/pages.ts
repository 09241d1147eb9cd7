import {EXIT_MEANINGS} from '../../base/errors.ts'

/** The topics of `chronik help NAME` that are not commands. */
export const HELP_PAGES: Record<string, () => string> = {
  selectors: () => `NODES: select the nodes that a command acts on

  1 2 3         by id; n1 and node1 also work
  --leader      the leader of __raft_metadata/0
  --follower    a random follower
  --followers   all followers
  --random      a random node
  --minority    as many random nodes as can fail without losing quorum
  --majority    enough random nodes to lose quorum
  --brokers     every broker
  --controllers every controller
  --all         every node

  -t, --topic T --partition P   use that partition's leader and followers

kill, stop, restart, pause and disk require NODES. start, resume and heal
default to all affected nodes. Roles are resolved when the command runs, and
the output shows why each node was selected. logs, hardstate and the wal
commands dump, ls, verify and diff default to all nodes. For them, --followers
includes those that are down.

With cluster up --controllers, the leader is the active controller, and
followers, minority and majority are controllers too, unless -t is given.
`,
  'exit-codes': () => `Exit codes

${EXIT_MEANINGS.map(({code, meaning}) => `  ${String(code).padStart(3)}  ${meaning}`).join('\n')}

If its reader leaves early (| head), a command still runs to its end and keeps
its exit code. Only one with long or endless output, such as wal dump or
consume, exits 0 at that point.
`,
  timeouts: () => `What --timeout DUR limits

  verify, verify app, explore   each run (default: the suite's own limit, which
                                is 3m unless its lab sets withinMs)
  cluster up                    the start (default: depends on the engine)
  sim                           the whole simulation (default: no limit)
  commands on a cluster         the wait for a response (default: 30s)

Commands that only read files, such as wal and report, ignore it.
A command that reaches its limit exits 3, or 5 if the brokers do not respond.
After ten seconds, a command says on stderr what it is waiting for.

What --for DUR limits

  crash, verify crash-points,   the search; time that its required work leaves
  verify restart, a regression  goes to optional work
  test
  verify all                    the whole command; with --shard, --runs, -c or
                                several engines, only each search, and every
                                other suite runs to its end
  explore                       the time in which new incidents start;
                                --shrink-for limits the shrinking
  verify app, nemesis           how long random faults are injected
  a fault, such as partition    the time after which the fault heals itself
`,
  environment: () => `Environment

  CHRONIK_CLUSTER   cluster to use without -c (default: "default")
  XDG_STATE_HOME    location of clusters and runs (default: ~/.local/state)
  XDG_RUNTIME_DIR   location of sockets whose path would otherwise be too long
  NO_COLOR          disable colour
  FORCE_COLOR       use colour even without a terminal
  DEBUG             print stack traces for internal errors
  CHRONIK_NO_TUNING        disable the bytecode cache and V8 and malloc tuning
  CHRONIK_WRITE_TRACKING   ptrace or preload: how --disk lossy sees writes
  CHRONIK_STACKS           off: a crash search records no stacks
  CHRONIK_KAFKA_JVM_OPTS   JVM options for a new Kafka cluster
`,
  files: () => `Files

  STATE    $XDG_STATE_HOME/chronik/clusters/NAME, or --dir DIR: one cluster
    cluster.json          configuration and ports
    ca.pem                CA certificate (--security)
    client.properties     Kafka client settings (--security)
    events.jsonl          journal of actions and observed events
    actions.jsonl         the actions, for lab new --from-events
    secrets.jsonl         the nodes' secrets, for redacting reports
    session/              faults, states and writes, for verify session
    supervisor.log        supervisor output
    node1.log             output of node 1, across restarts
    node1.log.times       when that output arrived
    aside/                backups of data changed by disk faults
    verify-topics         topics that verify -c created and will delete
    fetched/n1/           files copied from attached node 1 (--exec fetch)
    node1.unsynced/       unsynced writes of node 1 (--disk lossy)
    node1/node.json       identity of the data directory
    node1/groups.log      list of the node's Raft groups
    node1/wal/__meta/__raft_metadata/0/wal_0_0.log
    node1/wal/TOPIC/PARTITION/wal_PARTITION_SEGMENT.log
  RUNS     $XDG_STATE_HOME/chronik/runs/TIME-SUITE: one run
    report.json .xml .md  the verdicts, with their evidence
    report.html           the same as a page, with the replicas' logs
    history.jsonl         every client operation
    events.jsonl          the cluster's journal
    nodes/                WAL copies and logs, kept after a failure
    latest                a link to the newest run

File positions are written FILE@BYTE. To inspect one:
  chronik wal dump FILE --at BYTE --hex
`,
}
