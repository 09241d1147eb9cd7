import {expect} from 'vitest'
import {packageVersion} from '../../src/base/package-root.ts'

/** Compares the texts with one file of test/text/snapshots, in which each has a heading. */
export async function expectText(name: string, texts: Record<string, string>): Promise<void> {
  const sections = Object.entries(texts).map(([heading, text]) => `======== ${heading}\n${text.trimEnd()}\n`)
  const whole = sections
    .join('\n')
    .replaceAll(packageVersion(), 'VERSION')
    .replaceAll(/(linux|darwin) (x64|arm64)/g, 'PLATFORM')
  await expect(whole).toMatchFileSnapshot(`snapshots/${name}.txt`)
}
