import type {Selector} from '../../../base/contracts/action.ts'
import {durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {maybeFlag, maybeMs, who} from '../fields.ts'

export interface StopAction {
  do: 'stop'
  who: Selector
  forMs?: number
}

export const stop: ActionDefinition<StopAction> & FaultType<StopAction, 'stop'> = {
  name: 'stop',
  summary: 'send SIGTERM',
  effect: 'exit',
  isPromised: () => true,
  fields: {who, forMs: maybeMs},
  command: ({who, forMs}) => ['stop', selectorFlags(who), durationFlag('for', forMs)],
  describe: (_, nodes) => `stop ${nodes} (SIGTERM)`,
  next: () => ['chronik start'],
  draw: () => ({do: 'stop'}),
}

export interface PauseAction {
  do: 'pause'
  who: Selector
  forMs?: number
}

export const pause: ActionDefinition<PauseAction> & FaultType<PauseAction, 'pause'> = {
  name: 'pause',
  summary: 'send SIGSTOP',
  effect: 'unavailable',
  isPromised: () => true,
  fields: {who, forMs: maybeMs},
  command: ({who, forMs}) => ['pause', selectorFlags(who), durationFlag('for', forMs)],
  describe: (_, nodes) => `pause ${nodes} (SIGSTOP)`,
  next: () => ['chronik resume'],
  draw: () => ({do: 'pause'}),
}

export interface RestartAction {
  do: 'restart'
  who: Selector
  rolling?: boolean
  /** How long a node may take to catch up. Once one has not, the others are not waited for. */
  timeoutMs?: number
}

export const restart: ActionDefinition<RestartAction> & FaultType<RestartAction, 'restart'> = {
  name: 'restart',
  summary: 'stop a node and start it at once',
  effect: 'degraded',
  simulated: ['restart-all'],
  isPromised: () => true,
  fields: {who, rolling: maybeFlag, timeoutMs: maybeMs},
  command: ({who, rolling}) => ['restart', selectorFlags(who), rolling && '--rolling'],
  describe: (_, nodes) => `restart ${nodes}`,
  draw: () => ({do: 'restart'}),
}
