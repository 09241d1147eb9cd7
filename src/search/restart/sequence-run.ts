// Makes the calls of one sequence.

import type {FieldDifference, FlatState, Scope, Transition} from '../../base/contracts/generated-calls.ts'
import type {CallSequence, CallStep} from '../../base/contracts/restart-case.ts'
import {messageOf} from '../../base/errors.ts'
import {resolved} from '../../workloads/generated/arguments.ts'
import {type Catalogue, REPAIRS_MAX} from '../../workloads/generated/catalogue.ts'
import {limited} from './time-limit.ts'

const CALL_MS = 15_000

export interface MadeCall extends CallStep {
  refused?: string
  /** What the engine has recorded. */
  statements: string[]
}

export interface Failure {
  round: number
  across: Transition
  differences: FieldDifference[]
  /** The state with which the others were compared. */
  before: FlatState
  /** The differences are between a copy and its origin, in one state. */
  isOfCopy?: true
}

export class SequenceRun {
  readonly scope: Scope
  readonly sequence: CallSequence
  readonly made: MadeCall[] = []
  /** Why it was not compared to its end. */
  unknown: string | undefined
  failure: Failure | undefined

  constructor(sequence: CallSequence, number: number, nodes: number, prefix = 'q') {
    this.sequence = sequence
    this.scope = {name: `${prefix}${number}z`, ownsServer: sequence.ownsServer === true, nodes, memory: new Map()}
  }

  get isLive(): boolean {
    return this.unknown === undefined && this.failure === undefined
  }

  /** The calls that were made, including refused ones, which may have had an effect. */
  get asMade(): CallSequence {
    return {...this.sequence, steps: this.made.map(({call, args, round}) => ({call, args, round}))}
  }

  /** Schemas do not say which options conflict. So with `repairs`, a refused call is repeated with fewer of them. */
  async makeRound(
    round: number,
    {
      client,
      catalogue,
      repairs,
      signal,
    }: {client: unknown; catalogue: Catalogue; repairs: boolean; signal: AbortSignal},
  ): Promise<void> {
    for (const first of this.sequence.steps.filter(step => step.round === round)) {
      let step: CallStep | undefined = first
      for (let left = repairs ? REPAIRS_MAX : 0; step && left >= 0; left--) {
        const call = catalogue.named(step.call)
        const made: MadeCall = {...step, statements: []}
        this.made.push(made)
        const context = {...this.scope, record: (statement: string) => void made.statements.push(statement)}
        try {
          const result = await limited<unknown>(CALL_MS, signal, limit =>
            call.make(client, resolved(made.args, this.scope.name), {...context, signal: limit}),
          )
          made.refused = (result as {refused?: string} | undefined)?.refused
        } catch (error) {
          signal.throwIfAborted()
          this.unknown = `${call.name}: ${messageOf(error)}`
          return
        }
        step = made.refused === undefined ? undefined : catalogue.repaired(step, String(made.refused))
      }
    }
  }
}
