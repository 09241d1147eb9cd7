/** What `verify -h` prints: one screen of 80 by 24, with room for the prompt. */
export const VERIFY_HELP = `chronik verify SUITE|FILE|DIR|all... [FLAGS]

Inject faults into a temporary cluster, and check that no data is lost.

  -e, --engine NAME    embedded (default), kafka, nats, rabbitmq, etcd, or an
                       engine file; NAME@VERSION selects a release
  -n, --nodes N        number of nodes (default: 3)
      --set K=V        change a setting of the broker
  -c, --cluster NAME   test this running cluster instead
      --power-loss     make every kill a power loss, which drops unsynced data
      --for DUR        time limit of all, crash-points and restart, such as 10m
      --fail-fast      stop at the first step with a failed check
      --seed S         random seed, to draw the same faults again
      --out DIR        folder for the reports
      --json           print JSON

  chronik verify ls                           list the suites
  chronik verify recovery -e etcd             run one suite
  chronik verify all -e ./mine.ts --for 10m   run all suites on your server

Exit code 0: no failure. 1: FAIL. 3: UNKNOWN or PARTIAL.
All flags and subcommands: chronik verify --help
`
