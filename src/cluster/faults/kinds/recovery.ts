// The actions that are not faults.
import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import {selectorFlags} from '../arguments.ts'
import type {ActionDefinition} from '../definition.ts'
import {matching, maybeFlag, maybeMs, maybeWho, text, who} from '../fields.ts'

/** Returns when each node has caught up, or `timeoutMs` (30 s) after the request. */
export interface StartAction {
  do: 'start'
  who?: Selector
  timeoutMs?: number
  /** From now on the nodes run the release of `verify upgrade --to`. */
  upgrade?: boolean
}

export const start: ActionDefinition<StartAction> = {
  name: 'start',
  isRecovery: true,
  fields: {who: maybeWho, timeoutMs: maybeMs, upgrade: maybeFlag},
  command: ({who}) => ['start', selectorFlags(who)],
  describe: (_, nodes) => `start ${nodes}`,
}

export interface ResumeAction {
  do: 'resume'
  who?: Selector
}

export const resume: ActionDefinition<ResumeAction> = {
  name: 'resume',
  isRecovery: true,
  fields: {who: maybeWho},
  command: ({who}) => ['resume', selectorFlags(who)],
  describe: (_, nodes) => `resume ${nodes}`,
}

/** Heals the faults with these names, or those of these nodes; without either, all of them. */
export interface HealAction {
  do: 'heal'
  who?: Selector
  faults?: string[]
  start?: boolean
}

export const heal: ActionDefinition<HealAction> = {
  name: 'heal',
  isRecovery: true,
  fields: {
    who: maybeWho,
    faults: z.optional(z.array(matching(/^f\d{1,12}$/)).check(z.maxLength(1_000))),
    start: maybeFlag,
  },
  command: ({faults = [], start, who}) => ['heal', ...faults, selectorFlags(who), start && '--start'],
}

export interface RepairAction {
  do: 'repair'
  who: Selector
}

export const repair: ActionDefinition<RepairAction> = {
  name: 'repair',
  needs: ['repair'],
  isRecovery: true,
  changesFiles: true,
  fields: {who},
  command: ({who}) => ['repair', selectorFlags(who)],
}

export interface MarkAction {
  do: 'mark'
  text: string
}

export const mark: ActionDefinition<MarkAction> = {
  name: 'mark',
  isRecovery: true,
  fields: {text},
  command: action => ['mark', JSON.stringify(action.text)],
}
