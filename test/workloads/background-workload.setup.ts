import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll} from 'vitest'
import {Home} from '../helpers/chronik.ts'

/** A lab that saves the logs of `groups`, lets the crowd write a batch, and puts those logs back. */
const labThatSaves = (groups: string): string => `
import {checkClients, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}

export default lab({name: 'crowd-alone', proves: 'Nothing.', cluster: {nodes: 1}, damages: true}, async trial => {
  const {cluster, load, check} = trial
  const [node] = cluster.nodes
  await startWithBackground(trial)
  await load.stopTopicClients()
  await node.kill()
  const saved = await node.files.save(${groups})
  await node.start()
  // The first response may be to a retry of a batch that the saved files already have.
  check.that('the crowd writes again', await load.after('record', async () => {}, WITHIN))
  check.that('the crowd works on', await load.after('batch', () => node.kill(), WITHIN))
  await saved.restore()
  await checkClients(trial)
})
`
let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(() => home.remove(), 60_000)

export const verify = (groups: string) => {
  const file = join(home.dir, 'crowd-alone.ts')
  writeFileSync(file, labThatSaves(groups))
  return home.run(['verify', file])
}
