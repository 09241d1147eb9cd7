// Made by scripts/kafka-codecs.mjs from ../schemas/UpdateFeaturesResponse.json.
import type {Init, WireReader, WireWriter} from '../wire.ts'

export interface UpdateFeaturesResponse {
  throttleTimeMs: number
  errorCode: number
  errorMessage: string | null
  results: UpdatableFeatureResult[]
}
export type UpdateFeaturesResponseInit = Init<UpdateFeaturesResponse>

export function readUpdateFeaturesResponse(r: WireReader, v: number): UpdateFeaturesResponse {
  const f = true
  const m: UpdateFeaturesResponse = {
    throttleTimeMs: r.int32(),
    errorCode: r.int16(),
    errorMessage: r.nullableString(f),
    results: v <= 1 ? r.array(f, () => readUpdatableFeatureResult(r, v)) : [],
  }
  if (f) r.tagged()
  return m
}

export function writeUpdateFeaturesResponse(w: WireWriter, m: Init<UpdateFeaturesResponse>, v: number): void {
  const f = true
  w.int32(m.throttleTimeMs ?? 0)
  w.int16(m.errorCode ?? 0)
  w.string(m.errorMessage === undefined ? '' : m.errorMessage, f)
  if (v <= 1) w.array(m.results ?? [], f, item => writeUpdatableFeatureResult(w, item, v))
  if (f) w.tagged()
}

export interface UpdatableFeatureResult {
  feature: string
  errorCode: number
  errorMessage: string | null
}
export type UpdatableFeatureResultInit = Init<UpdatableFeatureResult>

function readUpdatableFeatureResult(r: WireReader, v: number): UpdatableFeatureResult {
  const f = true
  const m: UpdatableFeatureResult = {
    feature: r.string(f),
    errorCode: r.int16(),
    errorMessage: r.nullableString(f),
  }
  if (f) r.tagged()
  return m
}

function writeUpdatableFeatureResult(w: WireWriter, m: Init<UpdatableFeatureResult>, v: number): void {
  const f = true
  w.string(m.feature ?? '', f)
  w.int16(m.errorCode ?? 0)
  w.string(m.errorMessage === undefined ? '' : m.errorMessage, f)
  if (f) w.tagged()
}
