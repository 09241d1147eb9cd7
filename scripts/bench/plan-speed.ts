// `plan-speed SHAPE STEPS`, with --expose-gc: the CPU time and memory for modelling and planning a trace, as JSON.
import {CLUSTER_PLAN} from '../../src/search/crash/plan/cluster-plan.ts'
import type {TaskGroup} from '../../src/search/crash/plan/task.ts'
import {TimelinePlans} from '../../src/search/crash/plan/timeline-plans.ts'
import {wholeSearch} from '../../src/search/crash/plan/whole-search.ts'
import {SHAPES, SyntheticTimeline} from './synthetic-trace.ts'

const WARM_UP_STEPS = 5_000
const [shape, steps] = [SHAPES[process.argv[2] as keyof typeof SHAPES], Number(process.argv[3])]

function plan(length: number): TaskGroup[] {
  const timeline = new SyntheticTimeline(shape, length)
  for (const disk of timeline.disks.values()) disk.compact()
  const request = {replicas: 1, powerLoss: 'all-nodes', fileSystem: 'ext4'} as const
  return new TimelinePlans(wholeSearch({planner: CLUSTER_PLAN}, request).work, request).of(timeline).groups
}

function usedMegabytes(): number {
  // Buffers are freed one collection later.
  for (let times = 0; times < 2; times++) globalThis.gc?.()
  const {heapUsed, arrayBuffers} = process.memoryUsage()
  return (heapUsed + arrayBuffers) / 2 ** 20
}

plan(WARM_UP_STEPS)
const before = {megabytes: usedMegabytes(), cpu: process.cpuUsage()}
const group = plan(steps)
const {user, system} = process.cpuUsage(before.cpu)
const megabytes = usedMegabytes() - before.megabytes
process.stdout.write(JSON.stringify({ms: (user + system) / 1_000, megabytes, group: group.length}))
