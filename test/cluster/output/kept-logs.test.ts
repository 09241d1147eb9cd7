import {readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {keepLogs} from '../../../src/cluster/output/kept-logs.ts'
import {logsOf} from '../../../src/report/html/timeline.ts'
import {appendStamped} from '../../helpers/stamped-log.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

function runWithLog(): string {
  const dir = tempDir()
  const logFile = join(dir, 'node1.log')
  appendStamped(logFile, 1_100, 'password=a-very-long-secret-value\n\n')
  appendStamped(logFile, 1_200, '[41] 2026/11/24 02:45:30 elected\n')
  appendStamped(logFile, 1_300, '1970-01-01T00:00:09Z panic')
  keepLogs(join(dir, 'nodes'), [
    {id: 2, logFile: join(dir, 'never-started.log')},
    {id: 1, logFile},
  ])
  return dir
}

it('a report has the time of each line, also after a secret has been removed from the copy', () => {
  const dir = runWithLog()
  const copy = join(dir, 'nodes/n1.log')
  expect(readFileSync(copy)).toEqual(readFileSync(join(dir, 'node1.log')))
  writeFileSync(copy, readFileSync(copy, 'utf8').replace('a-very-long-secret-value', '*'))
  expect(logsOf(dir, wallMs => wallMs - 1_000).get(1)).toEqual([
    {at: 100, text: 'password=*'},
    {at: 200, text: 'elected'},
    {at: 300, text: 'panic'},
  ])
})

it('a run without stamps has the times that its programs printed, and no others', () => {
  const dir = runWithLog()
  rmSync(join(dir, 'nodes/n1.times.json'))
  expect(
    logsOf(dir, wallMs => wallMs - 1_000)
      .get(1)
      ?.map(({at}) => at),
  ).toEqual([undefined, undefined, 8_000])
})
