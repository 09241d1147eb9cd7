// The published JSON schemas. Their structure is the one that the tests enforce on real reports, and their descriptions
// are the comments of the types.
import {z} from 'zod'
import {reportSchema, summarySchema} from '../../test/report/report-schema.ts'
import {declarationOf} from './declarations.ts'

type Schema = z.core.JSONSchema.JSONSchema

/** The types whose comments are published: a module, a name, and the path of that object in the file. */
type Described = ReadonlyArray<[module: string, type: string, path: string[]]>

const REPORT = 'src/report/report.ts'
const RESULTS = 'src/lab/results.ts'

const IN_REPORT: Described = [
  [REPORT, 'Report', []],
  [REPORT, 'RecordCounts', ['records']],
  [REPORT, 'CrashCoverage', ['coverage']],
  [RESULTS, 'ClusterReport', ['cluster']],
  [RESULTS, 'StepReport', ['steps']],
  [RESULTS, 'Verdict', ['steps', 'checks']],
  ['src/report/stored-form.ts', 'StoredVerdict', ['steps', 'checks']],
]

const IN_SUMMARY: Described = [
  [REPORT, 'SummaryReport', []],
  [REPORT, 'CrashCoverage', ['coverage']],
  [REPORT, 'DistinctFailure', ['failures']],
  [REPORT, 'ReachRow', ['reach']],
  [REPORT, 'SideBySide', ['engines']],
]

export const SCHEMA_FILES: Record<string, () => string> = {
  'docs/report.schema.json': () => schemaFile(reportSchema, IN_REPORT),
  'docs/summary.schema.json': () => schemaFile(summarySchema, IN_SUMMARY),
}

function schemaFile(structure: z.ZodType, types: Described): string {
  // The copy has no shared objects, so a description is set in one place only.
  const root: Schema = JSON.parse(JSON.stringify(z.toJSONSchema(structure)))
  for (const [module, type, path] of types) {
    const {comment, members} = declarationOf(module, type)
    const object = elementOf(propertyAt(root, path))
    if (comment) object.description ??= comment
    for (const member of members) {
      const property = propertyAt(root, [...path, ...member.name.split('.')])
      if (member.comment) property.description = member.comment
    }
  }
  return `${JSON.stringify(root, null, 2)}\n`
}

function propertyAt(root: Schema, path: readonly string[]): Schema {
  return path.reduce((schema, name) => {
    const property = elementOf(schema).properties?.[name]
    if (typeof property !== 'object') throw new Error(`test/report/report-schema.ts lacks ${path.join('.')}`)
    return property
  }, root)
}

function elementOf(schema: Schema): Schema {
  return (schema.items as Schema | undefined) ?? schema
}
