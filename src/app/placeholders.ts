export type Placeholders = Readonly<Record<string, string | number>>

/** Replaces each `{name}` that has a value. Other braces, and shell variables in braces, stay as they are. */
export function fill(template: string, values: Placeholders): string {
  return template.replace(/(?<!\$)\{(\w+)\}/g, (whole, name: string) =>
    Object.hasOwn(values, name) ? String(values[name]) : whole,
  )
}
