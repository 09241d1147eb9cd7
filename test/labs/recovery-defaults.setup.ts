import {join} from 'node:path'
import {afterAll} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'

const ENGINE = join(projectRoot, 'test/servers/raft-server/engine.ts')

const home = new Home()
afterAll(() => home.remove())

export async function recovery(...flags: string[]) {
  const {code, stdout} = await home.run(['verify', 'recovery', '-e', ENGINE, '--fail-fast', '--json', ...flags])
  const report: Report = JSON.parse(stdout)
  const checksWith = (result: string) => verdictsOf(report).flatMap(one => (one.result === result ? one.check : []))
  return {code, report, passed: checksWith('pass'), failed: checksWith('fail')}
}
