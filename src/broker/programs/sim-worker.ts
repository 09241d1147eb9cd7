// A worker thread of `chronik sim`. It runs isolated simulations one after another.
import {parentPort, workerData} from 'node:worker_threads'
import {messageOf} from '../../base/errors.ts'
import {withSourceLines} from '../../base/source-lines.ts'
import type {FromWorker, WorkerData} from '../sim/pool.ts'
import {runTask, type Task} from '../sim/task.ts'

const LINES_PER_MESSAGE = 1_000

const port = parentPort
if (!port) throw new Error('sim-worker is a worker thread of chronik sim')
port.on('message', (task: Task) => {
  const post = (message: FromWorker): void => port.postMessage(message)
  let trace: string[] = []
  const flush = (): void => {
    if (trace.length > 0) post({trace, number: task.number})
    trace = []
  }
  const onTrace = (line: string): void => {
    trace.push(line)
    if (trace.length >= LINES_PER_MESSAGE) flush()
  }
  runTask(task, onTrace, (workerData as WorkerData).pulse).then(
    done => {
      flush()
      const violations = done.violations.map(v => ({...v, text: withSourceLines(v.text)}))
      post({done: {...done, violations}})
    },
    error => post({failed: messageOf(error), number: task.number}),
  )
})
