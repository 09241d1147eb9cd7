import type {Need} from '../base/contracts/capabilities.ts'
import type {ClaimId} from '../base/contracts/claims.ts'
import type {NodeSettings} from '../base/contracts/node-config.ts'
import type {CrashProgram} from './crash-states-api.ts'

export interface LabOptions {
  name: string
  /** The suite's phase number, if any. */
  phase?: number
  /** One sentence that describes what the lab verifies. */
  proves: string
  /** No cluster starts, and `crashStates` crashes this command. `--setup`, `--run` and `--check` replace its parts. */
  command?: CrashProgram
  /**
   * What a pass must show: `kill`, `power-loss`, `raft-rules`, `replicas` or `recovery`. A claim without evidence is
   * open. A step that needs `power-loss` cannot be left out silently either, and nor can Raft's rules.
   */
  claims?: readonly ClaimId[]
  /** The lab corrupts node files, so it cannot run on an existing cluster (`-c`). */
  damages?: boolean
  /** Fail if one node's power or disk costs an acks=all record, even where the broker's settings permit that. */
  survivesOneNode?: boolean
  /** The capabilities and faults that the whole lab needs. If one is missing, the lab is skipped as n/a. */
  needs?: readonly Need[]
  /**
   * Continue with the next step after a timeout or a failed node start. Use it when the steps are independent. Faults
   * are healed and stopped nodes are started first. Applies only to temporary clusters. If the cluster stalls after a
   * failed check, timeouts are shortened and steps that need a leader are skipped.
   */
  continueOnFailure?: boolean
  /**
   * True: the clock may skip the time in which the lab and its cluster are idle. That is safe unless the lab reads the
   * times of files, or waits for a process that it has not started. An engine file has to permit it too.
   */
  skipsIdleTime?: boolean
  /** The seed of its runs, as 1 to 16 hex digits. `--seed` overrides it. Default: a new one for each run. */
  seed?: string
  /** The number of steps, if known in advance. Used to show progress. */
  steps?: number
  /** Time limit for the whole lab. Default: 3 minutes; maximum: 1 hour. `--timeout` overrides it. */
  withinMs?: number
  /** Roughly how long a built-in suite takes. Long suites start first, and shards are balanced by it. */
  typicalMs?: number
  /** With `--brief`, the lab injects each kind of its faults only once. It sees that in `isBrief`. */
  hasBriefForm?: boolean
  /** The cluster to create. Command-line flags take precedence. */
  cluster?: {
    nodes?: number
    /**
     * Separate controllers, numbered after the `nodes` brokers. An engine without separate controllers runs `nodes`
     * combined nodes instead.
     */
    controllers?: number
    /** The minimum number of brokers. On a smaller cluster the lab does not run. */
    nodesMin?: number
    settings?: Partial<NodeSettings>
    /** The broker's own settings, as for `--set`. */
    brokerSettings?: Record<string, string>
    /** Makes every kill a simulated power loss, like `--power-loss`. */
    disk?: 'lossy'
    /** Run without `power-loss` if it is unsupported. `true`: also if the broker may lose whole topics by it. */
    powerLossOptional?: boolean | 'if-unsupported'
    /**
     * Offers `power-loss` if the engine promises an fsync, and the machine can track its writes. Kills stay plain
     * kills, unless their action has `powerLoss`.
     */
    testsFsync?: boolean
    /**
     * Intercepts the file operations of an external broker, for disk faults and crash points. Kills stay plain kills.
     * With `if-possible`, the lab runs without those faults where that cannot be done.
     */
    testsDiskFaults?: boolean | 'if-possible'
    /**
     * Traces the writes of an external broker that has `state` and `disk`, so that `rapidFaults`, `incident` and
     * `nemesis` check Raft's rules on each of them. Default: true. Without the tracer, that claim stays open.
     */
    tracesLogs?: boolean
  }
}
