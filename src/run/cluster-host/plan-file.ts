import {writeFileSync} from 'node:fs'
import {basename, extname, join} from 'node:path'
import {engineFileId} from '../engine-files.ts'
import type {LabParts} from './parts.ts'

/** Writes plan.json: the cluster as it is now, and what a replay needs of the run so far. */
export function writePlan({run, lab, load, opened: {cluster}}: LabParts): void {
  const {settings, nodes, quorum, engine, engineFile, cluster: name} = cluster.snapshot()
  const plan = {
    suite: basename(run.lab.path, extname(run.lab.path)),
    seed: run.request.seed,
    cluster: name,
    scratch: run.cluster === undefined,
    engine,
    engineFileId: engineFile && engineFileId(engineFile.path),
    quorum,
    settings,
    nodes: nodes.map(({id, kafka, raft}) => ({id, kafka, raft})),
    replay: {actions: cluster.actions, load: load.spec, cluster: lab.about.cluster},
  }
  writeFileSync(join(run.runDir, 'plan.json'), `${JSON.stringify(plan, null, 2)}\n`, {mode: 0o600})
}
