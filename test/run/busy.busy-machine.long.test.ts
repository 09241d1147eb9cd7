import {join} from 'node:path'
import {expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {sized} from '../helpers/sized.ts'

const {MACHINES, onBusyMachines} = await import(join(projectRoot, 'scripts/bench/bench-busy.mjs'))

const SMALL = {starts: 2, consumers: 2, verifies: 0}
const LARGE = {starts: 6, consumers: 6, verifies: 2}

it.for(Object.keys(MACHINES))('a cluster starts and gives no false failure with %s', async (name, {skip}) => {
  // With a quarter of a CPU, the suite takes several minutes.
  const small = name === 'a quarter of a CPU' ? SMALL : {...SMALL, verifies: 1, isBrief: true}
  const counts = sized({long: small, large: LARGE})
  const {passed, failures} = await onBusyMachines(counts, console.log, {[name]: MACHINES[name]})
  expect(failures).toEqual([])
  skip(passed === 0, 'needs the right to limit a control group of Linux')
})
