import {METADATA_GROUP} from '../../base/ids.ts'
import {act, alive, begun, type Key, only, type Pressed, withMessage} from './effects.ts'
import {groupsOf} from './focused.ts'
import {menuKey} from './keys/menu.ts'
import {cutOffOrHeal, onNode, openNode, select, step} from './keys/nodes.ts'
import {answered, typed} from './keys/prompt.ts'
import {unlocked, verifyKey} from './keys/verify.ts'
import {clock} from './labels.ts'
import {type Model, withGroup} from './model.ts'
import {paneOf, scrolled, withPane} from './pane-state.ts'
import {replicaKey} from './replica-logs/keys.ts'
import {tourKey} from './tour/guide.ts'

export function pressed(model: Model, key: Key, page: number): Pressed {
  if (key === 'ctrl-c') return leave(model, true)
  if (model.typing) return typed(model, key)
  if (model.question) return answered(model, key)
  if (model.help) return helpKey(model, key)
  if (model.menu) return menuKey(model, model.menu, key, page)
  const own = model.focus === 'verify' ? verifyKey(model, key, page) : undefined
  return tourKey(model, key) ?? own ?? replicaKey(model, key) ?? command(model, key, page)
}

function leave(model: Model, byCtrlC = false): Pressed {
  // A second Ctrl-C quits without confirmation.
  if (!model.asksOnLeave || model.gone || (byCtrlC && model.question === 'leave'))
    return only(model, {effect: 'leave', stop: false})
  return only({...model, question: 'leave', typing: undefined, menu: undefined, help: false})
}

function helpKey(model: Model, key: Key): Pressed {
  if (key === 'q') return leave(model)
  return only(key === 'pagedown' ? {...model, helpPage: model.helpPage + 1} : {...model, help: false})
}

function command(model: Model, key: Key, page: number): Pressed {
  if (/^[1-9]$/.test(key)) return select(model, Number(key))
  switch (key) {
    case 'q':
      return leave(model)
    case 'up':
    case 'k':
      return step(model, -1)
    case 'down':
    case 'j':
      return step(model, 1)
    case 'pageup':
      return only(scrolled(model, -page))
    case 'pagedown':
      return only(scrolled(model, page))
    case 'f':
      return only(
        withPane(model, pane => (pane.held === undefined ? {...pane, held: pane.last} : {...pane, held: undefined})),
      )
    case 'e':
      return only({...model, focus: 'events'})
    case 'w':
      return only({...model, focus: 'wal'})
    case 'l':
      return only({...model, focus: 'log'})
    case 'z':
      return only({...model, zoomed: !model.zoomed})
    case 'enter':
      return openNode(model)
    case 'escape':
      return escaped(model)
    case '?':
      return only({...model, help: true, helpPage: 0})
    case ':':
      return only({...model, typing: {what: 'command', text: ''}})
    case '/':
      return model.focus === 'verify' || model.focus === 'replicas'
        ? withMessage(model, '/: filters events, WAL and logs')
        : only({...model, typing: {what: 'filter', text: paneOf(model).filter}})
    case 'm':
      return alive(model, key, () => only({...model, typing: {what: 'mark', text: ''}}))
    case 'g':
    case 'G':
      return group(model, key)
    case 'u':
      return up(model)
    case 'v':
      return unlocked(model, key, () => only({...model, question: 'verify'}))
    case 'V':
      return unlocked(model, key, () => only(model, {effect: 'menu', name: 'Suites'}))
    case 'F':
      return alive(model, key, () => only(model, {effect: 'menu', name: 'Faults'}))
    case 'S':
      return saveLab(model)
    case 'b':
      return load(model)
    case 'P':
      return alive(model, key, shown => cutOffOrHeal(model, shown))
    case 'D':
      return alive(model, key, () => only({...model, question: 'down'}))
    case 'H':
      return alive(model, key, () => act(model, {do: 'heal'}))
    case 'L':
      return alive(model, key, shown =>
        shown.leader === 0
          ? withMessage(model, `L: ${shown.group} has no leader now`)
          : act(model, {do: 'kill', who: {role: 'leader', ...inGroup(model)}}),
      )
    case 'K':
    case 'x':
    case 's':
    case 'r':
    case 'p':
      return alive(model, key, shown => onNode(model, key, shown))
    default:
      return only(model)
  }
}

function inGroup(model: Model): {group?: string} {
  return model.group === METADATA_GROUP ? {} : {group: model.group}
}

function group(model: Model, key: 'g' | 'G'): Pressed {
  return alive(model, key, () => {
    const groups = model.snapshot ? groupsOf(model.snapshot) : []
    if (groups.length < 2) return withMessage(model, `g: ${model.group} is the only group; topics add more`)
    const next = groups[(groups.indexOf(model.group) + (key === 'g' ? 1 : groups.length - 1)) % groups.length]
    return only(withGroup(model, next))
  })
}

function up(model: Model): Pressed {
  if (!model.gone)
    return withMessage(model, `u: ${model.name} is up${model.snapshot?.health === 'DOWN' ? '; s starts a node' : ''}`)
  const started = begun(model, `chronik cluster up${model.clusterFlag}`)
  return only(started.model, {effect: 'up', id: started.id})
}

function saveLab(model: Model): Pressed {
  const name = `session-${clock(model.nowMs).replaceAll(':', '')}`
  const started = begun(model, `chronik lab new ${name} --from-events${model.clusterFlag}`)
  return only(started.model, {effect: 'saveLab', id: started.id, name})
}

function load(model: Model): Pressed {
  if (model.ownLoad !== undefined) {
    const next = withMessage(model, 'load is stopping: final read in progress')
    return {...next, effects: [{effect: 'load', on: false}]}
  }
  return alive(model, 'b', () => {
    const other = model.loads[0]
    if (other) return withMessage(model, `b: another process (pid ${other.pid}) is already running a load`)
    const next = withMessage(model, 'starting load: 50 writes/s, read back continuously')
    return {model: {...next.model, ownLoad: 'starting'}, effects: [{effect: 'load', on: true}]}
  })
}

function escaped(model: Model): Pressed {
  if (model.focus === 'output') {
    const running = model.command.state === 'running'
    return only({...model, focus: 'events'}, ...(running ? [{effect: 'endRun'} as const] : []))
  }
  if (paneOf(model).filter !== '') return only(withPane(model, pane => ({...pane, filter: ''})))
  if (model.focus === 'node') return only({...model, focus: model.focusBefore ?? 'events'})
  return only(model.zoomed ? {...model, zoomed: false} : model)
}
