// Reads the exported declarations of a module and their comments. It only parses, which is much faster than a type check.
import {readFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import ts from 'typescript'

export interface Documented {
  name: string
  /** On one line, without comments or a body. */
  signature: string
  comment: string
}

export interface Declaration extends Documented {
  kind: 'object' | 'type' | 'value'
  /** Of an interface or class, or the literals of a union. A nested object's members have dotted names. */
  members: Documented[]
  /** The interfaces that it extends as a whole. */
  bases?: Declaration[]
}

const ROOT = join(import.meta.dirname, '../..')
const UTILITY_TYPES = ['Iterable', 'Omit', 'Partial', 'Pick', 'Required']
const printer = ts.createPrinter({removeComments: true})
const parsed = new Map<string, ts.SourceFile>()

/** What a module exports, in the order of its source. `path` is relative to the repository. */
export function exportsOf(path: string): Declaration[] {
  return parse(path).statements.flatMap(statement => {
    if (!ts.isExportDeclaration(statement))
      return hasModifier(statement, ts.SyntaxKind.ExportKeyword) ? declarationsIn(statement) : []
    const from = statement.moduleSpecifier && resolve(path, statement.moduleSpecifier)
    const clause = statement.exportClause
    if (!clause || !ts.isNamedExports(clause)) return from ? exportsOf(from) : []
    return clause.elements.map(({name, propertyName = name}) => ({
      ...declarationOf(from ?? path, propertyName.text),
      name: name.text,
    }))
  })
}

/** What a name refers to in a module, which may declare, import or re-export it. */
export function declarationOf(path: string, name: string): Declaration {
  const {statements} = parse(path)
  for (const statement of statements) {
    const own = namesIn(statement).includes(name) && declarationsIn(statement).find(one => one.name === name)
    if (own) return own
    if (!ts.isImportDeclaration(statement)) continue
    const bindings = statement.importClause?.namedBindings
    const imported = bindings && ts.isNamedImports(bindings) && bindings.elements.find(one => one.name.text === name)
    if (imported)
      return declarationOf(resolve(path, statement.moduleSpecifier), (imported.propertyName ?? imported.name).text)
  }
  const exported = exportsOf(path).find(one => one.name === name)
  if (!exported) throw new Error(`${path} has no ${name}`)
  return exported
}

function parse(path: string): ts.SourceFile {
  const source =
    parsed.get(path) ?? ts.createSourceFile(path, readFileSync(join(ROOT, path), 'utf8'), ts.ScriptTarget.Latest, true)
  parsed.set(path, source)
  return source
}

function resolve(path: string, specifier: ts.Expression): string {
  return join(dirname(path), (specifier as ts.StringLiteral).text)
}

function hasModifier(node: ts.Node, kind: ts.SyntaxKind): boolean {
  return ts.canHaveModifiers(node) && (ts.getModifiers(node)?.some(modifier => modifier.kind === kind) ?? false)
}

function namesIn(statement: ts.Statement): string[] {
  const nodes = ts.isVariableStatement(statement) ? statement.declarationList.declarations : [statement]
  return nodes.flatMap(node => (node as ts.NamedDeclaration).name?.getText() ?? [])
}

function declarationsIn(statement: ts.Statement): Declaration[] {
  const [name] = namesIn(statement)
  if (ts.isInterfaceDeclaration(statement) || ts.isClassDeclaration(statement)) {
    const signature = statement.heritageClauses?.map(oneLine).join(' ') ?? ''
    const members = membersOf(statement.members)
    return [{...commentOf(statement), name, signature, kind: 'object', members, bases: basesOf(statement)}]
  }
  if (ts.isTypeAliasDeclaration(statement)) {
    const parameters = statement.typeParameters?.map(parameter => parameter.name.text).join(', ')
    const signature = `${name}${parameters ? `<${parameters}>` : ''} = ${elementsOf(statement.type) ?? oneLine(statement.type)}`
    return [{...commentOf(statement), name, signature, kind: 'type', members: literalsOf(statement.type)}]
  }
  if (ts.isFunctionDeclaration(statement))
    return [{...commentOf(statement), name, signature: callOf(name, statement), kind: 'value', members: []}]
  return namesIn(statement).map(name => ({...commentOf(statement), name, signature: name, kind: 'value', members: []}))
}

function basesOf(statement: ts.InterfaceDeclaration | ts.ClassDeclaration): Declaration[] {
  if (!ts.isInterfaceDeclaration(statement)) return []
  return (statement.heritageClauses ?? [])
    .flatMap(clause => clause.types.map(type => type.expression.getText()))
    .filter(name => !UTILITY_TYPES.includes(name))
    .map(name => declarationOf(statement.getSourceFile().fileName, name))
}

function membersOf(members: ReadonlyArray<ts.TypeElement | ts.ClassElement>, prefix = ''): Documented[] {
  return members.flatMap(member => {
    if ((member.name && ts.isPrivateIdentifier(member.name)) || hasModifier(member, ts.SyntaxKind.PrivateKeyword))
      return []
    if (ts.isConstructorDeclaration(member)) return []
    const name = `${prefix}${member.name?.getText() ?? ''}`
    const label = `${name}${'questionToken' in member && member.questionToken ? '?' : ''}`
    const row = (signature: string): Documented => ({...commentOf(member), name, signature})
    if (ts.isIndexSignatureDeclaration(member)) return row(oneLine(member))
    if (ts.isFunctionLike(member) && !ts.isAccessor(member)) return row(callOf(label, member))
    const {type} = member as ts.PropertySignature
    if (type && ts.isTypeLiteralNode(type) && type.members.some(nested => commentOf(nested).comment))
      return [row(label), ...membersOf(type.members, `${name}.`)]
    return row(type ? `${label}: ${oneLine(type)}` : label)
  })
}

/** Spells out `(typeof NAMES)[number]` as a union, if the same file lists the names. */
function elementsOf(type: ts.TypeNode): string | undefined {
  const [, name] = /^\(typeof (\w+)\)\[number\]$/.exec(type.getText()) ?? []
  const list = type.getSourceFile().statements.find(statement => namesIn(statement).includes(name))
  if (!list || !ts.isVariableStatement(list)) return undefined
  const {initializer} = list.declarationList.declarations[0]
  const array = initializer && ts.isAsExpression(initializer) ? initializer.expression : initializer
  return array && ts.isArrayLiteralExpression(array) ? array.elements.map(oneLine).join(' | ') : undefined
}

/** The compiler attaches no comment to a member of a union, so it is taken from the text before its `|`. */
function literalsOf(type: ts.TypeNode): Documented[] {
  if (!ts.isUnionTypeNode(type) || !type.types.every(ts.isLiteralTypeNode)) return []
  return type.types.map((literal, index) => {
    const before = type.getSourceFile().text.slice(type.types[index - 1]?.end ?? type.pos, literal.getStart())
    const comment = collapsed(/\/\*\*(.*?)\*\//s.exec(before)?.[1].replace(/^\s*\*/gm, '') ?? '')
    return {name: literal.getText().replaceAll("'", ''), signature: literal.getText(), comment}
  })
}

function callOf(name: string, {parameters, type}: ts.SignatureDeclaration): string {
  return `${name}(${parameters.map(oneLine).join(', ')})${type ? `: ${oneLine(type)}` : ''}`
}

function commentOf(node: ts.Node): Pick<Documented, 'comment'> {
  const text = ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.comment) ?? ''
  return {comment: collapsed(text).replace(/\{@link (\w+) ?\}/g, '`$1`')}
}

function oneLine(node: ts.Node): string {
  const text = collapsed(printer.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile()))
  return text.replace(/([{[]) /g, '$1').replace(/[;,]? ([}\]])/g, '$1')
}

function collapsed(text: string): string {
  return text.replace(/\s+/g, ' ').trim()
}
