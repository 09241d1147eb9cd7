// The first node of each deployment, as the real brokers left it. The quick tests apply the same scenarios to these.
import {execFileSync} from 'node:child_process'
import {cpSync, existsSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {packageRoot} from '../../../src/base/package-root.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import type {Size} from './carry-out.ts'

/** The node's directory in an archive. */
export const NODE = 'n1/the data'
/** What scenarios and steps need beside it. */
const OTHERS = ['older', 'backup', 'backup.db', 'flags']

interface Recording {
  broker: string
  size: Size
}

function archiveOf({broker, size}: Recording): string {
  return join(packageRoot(), 'test/fixtures/remedies', `${broker.toLowerCase().replace(' ', '-')}-${size}.tar.gz`)
}

/** Writes the archive again if `CHRONIK_REWRITE` is set. */
export function record(recording: Recording, dir: string, work: string): void {
  if (!process.env.CHRONIK_REWRITE) return
  const staged = tempDir(work)
  cpSync(dir, join(staged, NODE), {recursive: true})
  for (const name of OTHERS.filter(one => existsSync(join(work, one))))
    cpSync(join(work, name), join(staged, name), {recursive: true})
  execFileSync('tar', ['--sparse', '--owner=0', '--group=0', '-czf', archiveOf(recording), '-C', staged, '.'])
  rmSync(staged, {recursive: true})
}

export function unpack(recording: Recording, into: string): void {
  execFileSync('tar', ['--no-same-owner', '-xzf', archiveOf(recording), '-C', into])
}
