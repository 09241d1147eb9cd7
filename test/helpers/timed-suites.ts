import {CRASH_POINTS, RESTART, SCENARIOS, SUITES} from '../../src/run/suites.ts'

/** The suites that a deadline stops between two steps. Searches keep their own time, and a scenario has no steps. */
export const STEPPED_SUITES = SUITES.filter(({name}) => ![CRASH_POINTS, RESTART, SCENARIOS].includes(name))
