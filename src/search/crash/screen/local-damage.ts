// What the screen has found on lone nodes, and what the cluster has made of it.

import {areSiblings} from '../../../disk/tracer/sites.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import type {CheckOutcome} from '../subject.ts'
import type {LostStep} from '../trace/state-losses.ts'

/** One cause of damage on a lone node. */
export interface LocalDamage extends Pick<Diagnosis, 'lost'> {
  script: string
  isWarning: boolean
  /**
   * The result of the cluster. It is absent while that is being checked, and if the damage comes from starting alone.
   */
  result?: CheckOutcome['result']
}

/** The state whose losses are being chosen. */
interface Question {
  /** The state can give only a warning. */
  isWarning: boolean
  /** With it, damage counts that the cluster has repaired in this script. Under another workload, it may do harm. */
  script?: string
  /** Damage counts that has failed the cluster. */
  skipsFailures: boolean
}

export class LocalDamageLog {
  readonly byCause = new Map<string, LocalDamage>()
  /** The messages of the harmless failures that a lone node has had, and the cluster has not. */
  readonly unconfirmed: string[] = []
  /** The messages of the damage that a lone node has shown in only some starts, and the cluster in none. */
  readonly unrepeatable: string[] = []

  /** Says whether this loss would only show known damage again. */
  isKnownToHarm({step, isTorn}: LostStep, question: Question): boolean {
    for (const {lost, result, isWarning, script} of this.byCause.values()) {
      if (!lost || (lost.isTorn && !isTorn) || (isWarning && !question.isWarning)) continue
      if (result === 'fail' && question.skipsFailures && areSiblings(lost.site, step.site)) return true
      if (result === 'pass' && lost.site === step.site && script === question.script) return true
    }
    return false
  }
}
