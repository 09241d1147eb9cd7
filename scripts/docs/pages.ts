import {readFileSync} from 'node:fs'
import {enginePage, labPage, libraryPage} from './api.ts'
import {checksPage} from './checks.ts'
import {commandsPage} from './commands.ts'
import {findingLabs, findingsReference} from './findings.ts'
import {codeBlock, withGeneratedPart} from './markdown.ts'
import {SCHEMA_FILES} from './schemas.ts'

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

const SERVER_ENGINE = 'examples/server/engine.ts'

function partly(page: string, blocks: () => string[]): Record<string, () => string> {
  return {[page]: () => withGeneratedPart(read(page), blocks())}
}

/** The pages that are wholly or partly generated, by their path in the repository. */
export const GENERATED_PAGES: Record<string, () => string> = {
  'docs/commands.md': commandsPage,
  'docs/checks.md': checksPage,
  'docs/engine-api.md': enginePage,
  'docs/lab-api.md': labPage,
  'docs/library-api.md': libraryPage,
  ...partly('docs/findings.md', findingsReference),
  ...partly('docs/your-program.md', () => [codeBlock(read(SERVER_ENGINE), `ts ${SERVER_ENGINE}`)]),
}

export const GENERATED_FILES = {...GENERATED_PAGES, ...SCHEMA_FILES, ...findingLabs(read)}
