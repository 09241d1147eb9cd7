import {readdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {loggedActions} from '../../../src/cluster/supervisor/action-log.ts'
import {storedTestCase} from '../../../src/run/explore/stored-run.ts'
import {released, unpack} from '../../helpers/released.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it.each(['455a41d8', '1fc9a1e1', '7c97355f', '723a57a1', '2892b6ff'])('a run of %s can be shrunk', async release => {
  const root = tempDir()
  await unpack(join(released, release, 'run-recovery.tgz'), root)
  const steps = storedTestCase(join(root, readdirSync(root)[0]))?.incidents.flat()
  expect(steps).toContainEqual(expect.objectContaining({do: 'kill'}))
  expect(JSON.stringify(steps)).not.toContain('patienceMs')
})

it("a stored schedule, and the actions of a cluster, get today's names", () => {
  const dir = tempDir()
  const [stored, today] = [{patienceMs: 0}, {timeoutMs: 0}].map(limit => ({do: 'kill', who: 'leader', ...limit}))
  writeFileSync(join(dir, 'schedule.json'), JSON.stringify({cluster: {}, load: {crowd: true}, incidents: [[stored]]}))
  writeFileSync(join(dir, 'actions.jsonl'), `${JSON.stringify({action: stored})}\n`)
  expect(storedTestCase(dir)).toEqual({cluster: {}, load: {background: true}, incidents: [[today]]})
  expect(loggedActions(dir)).toEqual([{action: today}])
})
