// What a lab gets when it imports `chronik/lab`: the API, and helpers that are written against it.

export * from './api.ts'
export {checkClients, judgeClients, startWithBackground, startWithCrowd} from './background.ts'
export {electedAfter, expectCaughtUp} from './conditions.ts'
export {
  type CrashCommandOptions,
  type CrashCommandResult,
  type CrashSearchOptions,
  crashCommand,
} from './crash-command.ts'
export {type Damage, DamageTest} from './damage/damage-test.ts'
export type {
  Incident,
  Role,
  Schedule,
  ScheduleListener,
  ScheduleStep,
  StepResult,
  Target,
  Trigger,
} from './schedule/model.ts'
export {runSchedule} from './schedule/run.ts'
