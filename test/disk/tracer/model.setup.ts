import {DiskHistory} from '../../../src/disk/power-loss/states/disk-history.ts'
import {differenceOnDisk, readImage, writeImage} from '../../../src/disk/power-loss/states/image-files.ts'
import type {Mechanism} from '../../../src/disk/power-loss/undo/mechanism.ts'
import {TraceControl} from '../../../src/disk/tracer/control.ts'
import {describeOperation} from '../../../src/disk/tracer/sites.ts'
import {Machine, type Tree} from '../power-loss/undo/machine.ts'

export const PAGES = {m: 'o'.repeat(3 * 4_096), log: ''}
export const MAP = `fd = rw('m'); m = mmap.mmap(fd, 0); log = rw('log')`

export async function traceWith(mechanism: Mechanism, files: Tree, code: string) {
  const machine = new Machine(mechanism, files)
  const control = new TraceControl(machine.side)
  control.reset({recordsData: true})
  const history = new DiskHistory(readImage(machine.root))
  history.bind(writeImage(history.current, machine.root))
  await machine.run(code)
  for (const operation of control.readAll()) history.add(operation)
  // Each step, and the one that makes it durable.
  const steps = history.steps.map(({operation, durableAt, index}) => {
    const text = describeOperation(operation).replace(/: [\d,]+ bytes/, '')
    return durableAt === index ? text : `${text} > ${durableAt === Infinity ? 'never' : durableAt}`
  })
  return {machine, control, history, steps, difference: differenceOnDisk(history.current, machine.root)}
}
