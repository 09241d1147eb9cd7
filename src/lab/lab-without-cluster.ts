import {DEFAULT_METADATA_GROUP} from '../base/contracts/engine.ts'
import {runCheck} from '../checks/check.ts'
import {type About, emptyEvidence} from '../checks/evidence.ts'
import {DEFAULT_RULES} from '../engines/defined/contract.ts'
import type {Check} from './api.ts'
import type {HostContext} from './api-guard.ts'
import type {CrashStates} from './crash-states-api.ts'
import {lacks} from './evidence/lacking.ts'
import {historyVerdict} from './history-verdict.ts'
import {namedCheck} from './named-check.ts'
import type {RapidResult} from './rapid/api.ts'
import type {Restarts} from './restart/api.ts'
import {NO_RESTARTS} from './restart/unavailable.ts'
import {type StepName, type StepOptions, StepRecorder, type StepRecorderOptions} from './step-recorder.ts'

export interface LabWithoutClusterOptions extends StepRecorderOptions {
  seed: number
  /** Why the lab has no cluster. It completes "this lab …". */
  reason: string
  crashStates?: CrashStates
  restarts?: Restarts
}

/** A lab may ask for a built-in check even without a cluster. The check then finds no nodes and no evidence. */
const NO_NODES: About = {
  nodes: [],
  quorum: 0,
  replicas: 1,
  leaderWithinMs: 0,
  losesUnsynced: true,
  engine: {metadataGroup: DEFAULT_METADATA_GROUP, rules: DEFAULT_RULES},
}

/** The context of a lab that tests a command, or that starts servers of its own. */
export class LabWithoutCluster extends StepRecorder implements HostContext {
  readonly whyNoCluster: string
  readonly crashStates: CrashStates | undefined
  readonly restarts: Restarts
  readonly check: Check = this.#checks()
  readonly seed: number
  readonly isBrief = false
  readonly leaderChanges = undefined

  constructor(options: LabWithoutClusterOptions) {
    super(options)
    this.whyNoCluster = options.reason
    this.crashStates = options.crashStates
    this.restarts = options.restarts ?? NO_RESTARTS
    this.seed = options.seed
  }

  /** Only labs on a cluster are given a deadline, so every repetition fits. */
  fitting(wanted: number): number {
    return wanted
  }

  async incident(): Promise<never> {
    throw lacks('an incident needs a cluster')
  }

  async cutPower(): Promise<never> {
    throw lacks('a power loss needs a cluster')
  }

  async rapidFaults(): Promise<RapidResult> {
    throw lacks('rapid faults need a cluster')
  }

  protected override async runStep(name: StepName, run: () => Promise<unknown>, options: StepOptions): Promise<void> {
    this.throwIfStopped()
    return super.runStep(name, run, options)
  }

  #checks(): Check {
    const byIds = async (...ids: string[]): ReturnType<Check> =>
      ids.map(id => this.add(runCheck(namedCheck(id), emptyEvidence(), NO_NODES, this.again)))
    return Object.assign(byIds, this.assertions(), {
      replicas: async () => undefined,
      workloads: () => [],
      history: (title: string) => this.add(historyVerdict(title, emptyEvidence(), NO_NODES, this.again)),
    })
  }
}
