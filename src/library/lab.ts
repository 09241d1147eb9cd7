// What a lab gets when it imports `chronik/lab`: the API, and helpers that are written against it.

export * from '../lab/api.ts'
export {checkClients, startWithBackground} from '../lab/background.ts'
export {electedAfter, expectCaughtUp} from '../lab/conditions.ts'
export {type Damage, DamageTest} from '../lab/damage/damage-test.ts'
export type {
  Incident,
  IncidentListener,
  IncidentResult,
  Role,
  Schedule,
  ScheduleListener,
  ScheduleStep,
  StepResult,
  Target,
  Trigger,
} from '../lab/schedule/model.ts'
export {runSchedule} from '../lab/schedule/run.ts'
export {secretFromEnv} from '../lab/secret-from-env.ts'
export {
  type CrashCommandOptions,
  type CrashCommandResult,
  type CrashSearchOptions,
  crashCommand,
} from './crash-command.ts'
