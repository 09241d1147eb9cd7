import {NODES_MAX} from '../../base/contracts/first-members.ts'
import {METADATA_GROUP} from '../../base/ids.ts'
import {CRASH_POINTS} from '../../base/io/crash-points.ts'
import {packageVersion, programArgs, programPath} from '../../base/package-root.ts'
import {SeededRandom} from '../../base/random.ts'
import {mallocEnvironment} from '../../base/tuning/malloc.ts'
import {cutPower} from '../../disk/power-loss/lossy/power-loss.ts'
import {defineEngine, type Plant} from '../api.ts'
import type {Definition} from '../defined/definition.ts'
import {configOf, peersOf} from './config.ts'
import {REPORTED, RULES} from './contract.ts'
import {control} from './control.ts'
import {ControlMonitor} from './monitor.ts'
import {prepareRebuild} from './rebuild.ts'
import {repair} from './repair.ts'
import {repairListing} from './repair-listing.ts'

/** A node calls the experimental `vm.measureMemory` (node-heap.ts); the warning would only clutter its log. */
const NO_WARNING = '--disable-warning=ExperimentalWarning'

/** chronik's own broker: one process per node, with its configuration in a file and a control socket for its state. */
export const embeddedDefinition = defineEngine({
  durability: {acknowledged: 'fsynced'},
  rules: RULES,
  metadataGroup: METADATA_GROUP,
  maxNodes: NODES_MAX,
  portLayout: {first: 9_092, step: 1, offsets: {peer: 100}, listenOffset: 0, peerProtocol: 'chronik'},
  accepts: ['security', 'settings'],
  locate: () => `chronik ${packageVersion()}, built in`,
  config: configOf,
  env: mallocEnvironment,
  command: ({configFile, plant}) => [
    process.execPath,
    NO_WARNING,
    ...(plant ? [...programArgs('node-planted'), configFile, plant] : [...programArgs('node'), configFile]),
  ],
  exitsWithStdin: true,
  monitor: (node, process) => new ControlMonitor(node, process),
  reports: REPORTED,
  disk: 'chronik-wal',
  damage: ['wal/**/wal_*.log'],
  crashPoints: {
    points: CRASH_POINTS,
    arm: (node, name, options) => control(node, {call: 'point', name}, options),
  },
  simulatedDisk: {
    setFaults: (node, trouble, options) => control(node, {call: 'disk', trouble}, options),
    losePower: ({dir, unsyncedDir}, {seed, all}) => cutPower(dir, unsyncedDir as string, new SeededRandom(seed), {all}),
  },
  setClock: (node, byMs, options) => control(node, {call: 'clock', byMs}, options),
  transferLeadership: (node, {to, group, signal}) =>
    control(node, {call: 'hand-over', group, to: to?.number}, {signal}),
  reconfiguration: {
    updatePeers: (node, options) => control(node, {call: 'peers', peers: peersOf(node)}, options),
    admit: ({number, directoryId}, call) => control(call.via, {call: 'admit', node: number, directoryId}, call),
    retire: ({number, directoryId}, call) =>
      control(call.via, {call: 'retire', node: number, directoryId, returns: call.returns}, call),
    prepareRebuild,
  },
  repair,
  async plants() {
    const {execa} = await import('execa')
    const {stdout} = await execa(process.execPath, [programPath('node-planted'), '--list-all'], {
      lines: true,
      timeout: 10_000,
    })
    return stdout.filter(Boolean).map(line => JSON.parse(line) as Plant)
  },
})

/** The same, with the fields that only a built-in engine can have. */
export const builtInDefinition: Definition<never> = {
  ...embeddedDefinition,
  dataFolder: '.',
  repairListing,
  whyNoSourceLines: 'the code of this broker is minified',
  quirks: {
    acknowledged: 'synced to the disks of a majority, and of min.insync.replicas nodes',
    lacks: {queue: 'the embedded broker has no share groups'},
    isCpuBound: true,
  },
}
