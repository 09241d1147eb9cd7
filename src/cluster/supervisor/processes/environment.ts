import {NO_TUNING} from '../../../base/tuning/switch.ts'

const INHERITED = ['PATH', 'HOME', 'TMPDIR', 'TZ', 'LANG', 'LC_ALL', 'CHRONIK_TEST_RUN', NO_TUNING]

/** The only environment variables that a node inherits. */
export function inheritedEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    INHERITED.flatMap(name => (process.env[name] === undefined ? [] : [[name, process.env[name]]])),
  )
}
