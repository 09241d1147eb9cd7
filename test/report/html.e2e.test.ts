import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it} from 'vitest'
import {onPath} from '../../src/base/io/node/on-path.ts'
import {writeReports} from '../../src/report/json.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {hostileRun} from './hostile-run.ts'

const chromium = ['chromium', 'chromium-browser', 'google-chrome'].find(name => onPath(name))

it('in a browser the timeline is drawn and nothing hostile runs', async ({skip}) => {
  if (!chromium) return skip('needs Chromium on PATH')
  const dir = tempDir()
  writeReports(dir, hostileRun(dir))
  const {stdout: dom} = await execa(chromium, [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    `--user-data-dir=${join(dir, 'profile')}`,
    '--virtual-time-budget=3000',
    '--dump-dom',
    `file://${join(dir, 'report.html')}`,
  ])
  expect(/<title>([^<]*)</.exec(dom)?.[1]).toMatch(/^&lt;img src=x .*: FAIL$/)
  for (const [what, there] of [
    [/<svg class="chart"/, true],
    [/<g class="call"><title>[^<]*0\.600 s[^<]*0\.650 s/, true],
    [/<tr class="fault"><td>0\.700 s<\/td>/, true],
    [/<img|<svg on/, false],
  ] as const)
    expect(what.test(dom), String(what)).toBe(there)
})
