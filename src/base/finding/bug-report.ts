// A finding as a bug report for the program's maintainers, who need not know chronik.

import {withoutLocalPaths} from '../local-paths.ts'
import {codeBlock, markdownDocument, text} from '../markdown-text.ts'
import {packageVersion} from '../package-root.ts'
import {knownSecrets} from '../redaction/known-secrets.ts'
import {secretSpans, withoutSpans} from '../secrets.ts'

const TITLE_CHARACTERS = 140

type Absent = false | undefined

/** A string is a sentence. Only `markdown` is written as it is, so it must not contain any text of the run. */
export type Paragraph =
  | string
  | {list: ReadonlyArray<string | Absent>; isNumbered?: true}
  | {block: readonly string[]; caption?: string}
  | {markdown: string}
  | Absent

/** A section without any text is left out. */
export interface BugReport {
  title: string
  /** The program's name and version, and how it was started. */
  program: readonly string[]
  happens: readonly Paragraph[]
  cause?: readonly Paragraph[]
  reproduce: readonly Paragraph[]
  settings?: readonly string[]
}

export function bugReportText(report: BugReport): string {
  const title = shareable(report.title)
  const section = (heading: string, paragraphs: readonly Paragraph[] = []): string | Absent => {
    const body = paragraphsText(paragraphs).trimEnd()
    return body !== '' && `## ${heading}\n\n${body}`
  }
  const machine = `${process.platform} ${process.arch}, tested with chronik ${packageVersion()}`
  return markdownDocument([
    `# ${text(title.length > TITLE_CHARACTERS ? `${title.slice(0, TITLE_CHARACTERS).replace(/\s+\S*$/, '')} …` : title)}`,
    section('Program and version', [{block: [...report.program, machine]}]),
    section('What happens', report.happens),
    section('Cause', report.cause),
    section('How to reproduce it', report.reproduce),
    section('Settings', [{block: report.settings ?? []}]),
  ])
}

/** As Markdown, without local paths and secrets. */
export function paragraphsText(paragraphs: readonly Paragraph[]): string {
  const sentence = (value: string): string => text(shareable(value))
  const render = (paragraph: Paragraph): Array<string | Absent> => {
    if (!paragraph) return []
    if (typeof paragraph === 'string') return [sentence(paragraph)]
    if ('markdown' in paragraph) return [paragraph.markdown]
    if ('list' in paragraph) {
      const items = paragraph.list.flatMap(item => (item ? sentence(item) : []))
      return [items.map((item, at) => `${paragraph.isNumbered ? `${at + 1}.` : '-'} ${item}`).join('\n')]
    }
    const lines = paragraph.block.flatMap(line => shareable(line).split('\n'))
    return lines.length === 0 ? [] : [paragraph.caption && sentence(paragraph.caption), codeBlock(lines)]
  }
  return markdownDocument(paragraphs.flatMap(render))
}

/** Paths and secrets are removed before the text is escaped, because they could not be recognised afterwards. */
function shareable(value: string): string {
  const rest = knownSecrets.redact(value)
  return withoutLocalPaths(withoutSpans(rest, secretSpans(rest, {isOutput: true})), process.cwd())
}
