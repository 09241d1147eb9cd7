// Runs the labs of examples/programs with the command that docs/findings.md gives, which also installs their programs.

import {homedir} from 'node:os'
import {dirname, join} from 'node:path'
import {execa} from 'execa'
import {expect, it, onTestFinished} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {onPath} from '../../src/base/io/node/on-path.ts'
import {PROGRAM_RUNNER, type ProgramLab} from '../../src/engines/findings/finding.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
import {cacheDir} from '../../src/engines/releases.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {readReport} from '../../src/run/runs.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {type Group, groupOf} from './groups.ts'
import {verdictsWith} from './symptoms.ts'

const RUNS = sized({long: 1, large: 5})
/** For a run, including the build of its program. */
const RUN_MS = 15 * 60_000

/** Defines a test for each finding of the group. */
export function testProgramLabs(group: Group): void {
  for (const {id, programLab} of sampled(FINDINGS.filter(finding => groupOf(finding) === group))) {
    if (!programLab) continue
    it(id, {timeout: RUNS * RUN_MS}, async ({skip, signal}) => {
      skip(!onPath(programLab.needs), `needs ${programLab.needs} on PATH`)
      for (let nth = 0; nth < RUNS; nth++) await expectFinding(id, programLab, signal)
    })
  }
}

async function expectFinding(id: string, lab: ProgramLab, cancelSignal: AbortSignal): Promise<void> {
  const home = new Home()
  onTestFinished(() => home.remove())
  const env = {
    ...home.env,
    // The toolchains keep their settings and caches in the user's home directory.
    HOME: homedir(),
    XDG_CACHE_HOME: dirname(cacheDir()),
    XDG_STATE_HOME: join(home.dir, '.local', 'state'),
  }
  const options = {cwd: projectRoot, env, extendEnv: false, cancelSignal, all: true, reject: false} as const
  const {exitCode, all: output} = await execa(process.execPath, [PROGRAM_RUNNER, id], options)
  expect(exitCode, output).toBe(EXIT.failed)

  const report = readReport(join(home.runs, 'latest')) ?? expect.fail(output)
  expect(verdictsWith(lab, verdictsOf(report)), output).not.toEqual([])
}
