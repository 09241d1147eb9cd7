// The first import of a worker (worker.ts): the mutant of a task is in force before the simulator hears of that task.
import {parentPort} from 'node:worker_threads'
import type {Task} from '../../../src/broker/sim/task.ts'

parentPort?.on('message', ({mutant = 0}: Task) => {
  if (globalThis.$mutants) globalThis.$mutants.on = mutant
})
