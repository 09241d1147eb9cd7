import {checksPage} from './checks.ts'
import {commandsPage} from './commands.ts'
import {plantedBugsPage} from './planted-bugs.ts'

/** The generated pages, by their path in the repository. */
export const GENERATED_PAGES: Record<string, () => string> = {
  'docs/commands.md': commandsPage,
  'docs/checks.md': checksPage,
  'docs/planted-bugs.md': plantedBugsPage,
}
