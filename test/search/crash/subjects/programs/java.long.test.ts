import {execFileSync, spawnSync} from 'node:child_process'
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const SOURCE = `import java.nio.file.*;
class Store {
  public static void main(String[] args) throws Exception {
    Files.writeString(Path.of("f"), "new");
  }
}`

it.runIf(canTrace && spawnSync('javac', ['-version']).status === 0)('names the line of a command in Java', async () => {
  const dir = tempDir()
  writeFileSync(join(dir, 'Store.java'), SOURCE)
  execFileSync('javac', ['Store.java'], {cwd: dir})
  const run = `java -XX:-UsePerfData -XX:TieredStopAtLevel=1 -cp ${dir} Store`
  const {findings} = await searched({setup: 'echo old > f', run, check: 'test -s f'})
  expect(findings[0].code).toMatchObject([{frames: [{function: 'Store.main', file: 'Store.java', line: 4}]}])
})
