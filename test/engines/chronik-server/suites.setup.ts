import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

export const fake = join(projectRoot, 'test/servers/fake-chronik-server.mjs')
export const home = new Home()
afterAll(() => home.remove())
writeFileSync(join(home.dir, 'recovery.log'), '')

/** A launcher script that lists the commands of 2.5.0, and otherwise does this. */
export function launcher(name: string, does: string): string[] {
  const path = join(home.dir, name)
  writeFileSync(path, `#!/bin/sh\n[ "$1" = --help ] && echo '  raft-cluster' && exit\n${does}\nexit\n`, {mode: 0o700})
  return ['cluster', 'up', '-c', name, '--new-ports', '--engine', 'chronik-server', '--binary', path]
}
