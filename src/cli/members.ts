import type {Selector} from '../base/contracts/action.ts'
import {FaultCommand} from './fault.ts'
import {groupFlags, type NodeChoice, nodeFlags, oneNode, selectorOf} from './nodes.ts'

const {leader, follower, random} = nodeFlags

export const oneNodeFlags = {leader, follower, random, ...groupFlags}

/** A command that changes the nodes of a cluster. */
export abstract class MembersCommand extends FaultCommand {
  /** Replicas may have to be copied. The supervisor has a limit for each phase. */
  protected override timeoutMs = 600_000

  protected target(flags: NodeChoice, command: string): {node: number; who?: undefined} | {who: Selector} {
    const who = selectorOf(this.words, flags, command)
    return who && 'role' in who ? {who} : {node: oneNode(this.words, command)}
  }
}
