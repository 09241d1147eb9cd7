/**
 * Tests protocol conformance. It creates its own topics, groups and transactions, sends valid and invalid requests, and
 * compares each response with the expected one.
 */
export interface ConformanceClient {
  /** Why it cannot test this cluster; undefined if it can. */
  readonly whyNot: string | undefined
  /** The names of its test cases. Some of them kill and restart nodes. */
  readonly testCases: readonly string[]
  /** Starts stopped nodes, waits until all have caught up, runs the test case, and records its verdict. */
  run(testCase: string): Promise<void>
}
