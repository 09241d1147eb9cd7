import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {withAbsolutePrograms} from '../../../../../src/search/crash/subjects/directory/shell-programs.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'

/** `@` stands for a `./` that must become the directory. */
it.each([
  '@a',
  '@a ./a && @a;@a|@a\n@a',
  'if ! @a; then X=./a @a > ./a 2>./a; fi',
  'v=$(@a ./a) && echo `@a` ./a $(date) ./a',
  '(cd sub && { @a; })',
  'timeout 5 env X=1 python3 -u @a ./a',
  '> ./a @a',
  './missing ./a',
  'rm ./a; cp x ./a; sed -i s/a/b/ ./a; sqlite3 ./a',
  'echo \'x; ./a\' "; ./a" \\; ./a # ; ./a',
  "sh -c './a x' ./a; node -e 0 ./a; python3 -m json.tool ./a; python3 - ./a",
  '7z ./a; time -o ./a true; sh -e @a',
  'cat > list <<EOF\n./a\nEOF\n@a',
])('%j', command => {
  const dir = tempDir()
  writeFileSync(join(dir, 'a'), '')
  expect(withAbsolutePrograms(command.replaceAll('@', './'), dir)).toBe(command.replaceAll('@', `${dir}/`))
})

it('quotes a path with a space', () => {
  const dir = tempDir()
  writeFileSync(join(dir, 'a b'), '')
  expect(withAbsolutePrograms('"./a b" x; ./a\\ b', dir)).toBe(`'${dir}/a b' x; '${dir}/a b'`)
})
