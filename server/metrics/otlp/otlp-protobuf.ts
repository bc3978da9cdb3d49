/**
 * The binary encoding of OTLP metrics, decoded to the shape of the JSON encoding.
 * Source: https://github.com/open-telemetry/opentelemetry-proto, metrics/v1/metrics.proto
 */
import { PbfReader, PbfWriter } from 'pbf';

const SCALARS = {
  string: (reader: PbfReader) => reader.readString(),
  bytes: (reader: PbfReader) => Buffer.from(reader.readBytes()).toString('base64'),
  bool: (reader: PbfReader) => reader.readBoolean(),
  varint: (reader: PbfReader) => reader.readVarint(true),
  double: (reader: PbfReader) => reader.readDouble(),
  fixed64: (reader: PbfReader) => reader.readFixed64(),
  sfixed64: (reader: PbfReader) => reader.readSFixed64(),
};

/** By field number: the JSON name, the type, and whether the field is repeated. */
type Fields = Readonly<Record<number, readonly [name: string, type: string, isRepeated?: true]>>;

const TIME = ['timeUnixNano', 'fixed64'] as const;
const ATTRIBUTES = ['attributes', 'KeyValue', true] as const;
const FLAGS = ['flags', 'varint'] as const;
const TEMPORALITY = ['aggregationTemporality', 'varint'] as const;
const DISTRIBUTION = { 3: TIME, 4: ['count', 'fixed64'], 5: ['sum', 'double'] } as const;

const MESSAGES: Readonly<Record<string, Fields>> = {
  Request: { 1: ['resourceMetrics', 'ResourceMetrics', true] },
  ResourceMetrics: { 1: ['resource', 'Resource'], 2: ['scopeMetrics', 'ScopeMetrics', true] },
  Resource: { 1: ATTRIBUTES },
  ScopeMetrics: { 2: ['metrics', 'Metric', true] },
  Metric: {
    1: ['name', 'string'],
    3: ['unit', 'string'],
    5: ['gauge', 'Sum'],
    7: ['sum', 'Sum'],
    9: ['histogram', 'Histogram'],
    10: ['exponentialHistogram', 'ExponentialHistogram'],
    11: ['summary', 'Summary'],
  },
  Sum: { 1: ['dataPoints', 'NumberPoint', true], 2: TEMPORALITY, 3: ['isMonotonic', 'bool'] },
  Histogram: { 1: ['dataPoints', 'HistogramPoint', true], 2: TEMPORALITY },
  ExponentialHistogram: { 1: ['dataPoints', 'Unread', true] },
  Summary: { 1: ['dataPoints', 'SummaryPoint', true] },
  NumberPoint: {
    3: TIME,
    4: ['asDouble', 'double'],
    6: ['asInt', 'sfixed64'],
    7: ATTRIBUTES,
    8: FLAGS,
  },
  HistogramPoint: {
    ...DISTRIBUTION,
    6: ['bucketCounts', 'fixed64', true],
    7: ['explicitBounds', 'double', true],
    9: ATTRIBUTES,
    10: FLAGS,
  },
  SummaryPoint: {
    ...DISTRIBUTION,
    6: ['quantileValues', 'Quantile', true],
    7: ATTRIBUTES,
    8: FLAGS,
  },
  Quantile: { 1: ['quantile', 'double'], 2: ['value', 'double'] },
  KeyValue: { 1: ['key', 'string'], 2: ['value', 'AnyValue'] },
  AnyValue: {
    1: ['stringValue', 'string'],
    2: ['boolValue', 'bool'],
    3: ['intValue', 'varint'],
    4: ['doubleValue', 'double'],
    5: ['arrayValue', 'ArrayValue'],
    6: ['kvlistValue', 'KeyValueList'],
    7: ['bytesValue', 'bytes'],
  },
  ArrayValue: { 1: ['values', 'AnyValue', true] },
  KeyValueList: { 1: ['values', 'KeyValue', true] },
  Unread: {},
};

const LENGTH_DELIMITED = 2;
const DEPTH_MAX = 32;
const VALUES_MAX = 1_000_000;

/** Decodes an `ExportMetricsServiceRequest`. Unknown fields are skipped. @throws {Error} */
export function decodeExportRequest(bytes: Uint8Array): unknown {
  const reader = new PbfReader(bytes);
  let valueCount = 0;

  function readValue(type: string, end: number, depth: number): unknown {
    if (++valueCount > VALUES_MAX) throw new Error(`it has more than ${VALUES_MAX} values`);
    if (type in SCALARS) return SCALARS[type as keyof typeof SCALARS](reader);
    return readMessage(MESSAGES[type] ?? {}, nestedEnd(end), depth + 1);
  }

  function nestedEnd(outerEnd: number): number {
    const end = reader.readVarint() + reader.pos;
    if (end > outerEnd) throw new Error('it is truncated');
    return end;
  }

  /** Repeated numbers may be packed into one field. */
  function readList(list: unknown[], type: string, end: number, depth: number): unknown[] {
    const isPacked = type in SCALARS && reader.type === LENGTH_DELIMITED;
    if (!isPacked) list.push(readValue(type, end, depth));
    else
      for (const last = nestedEnd(end); reader.pos < last;) list.push(readValue(type, last, depth));
    return list;
  }

  function readField(
    fields: Fields,
    message: Record<string, unknown>,
    end: number,
    depth: number,
  ): void {
    const number = reader.nextField(end);
    if (number <= 0) throw new Error('a field number is invalid');
    const [name, type = '', isRepeated] = fields[number] ?? [];
    if (name === undefined) reader.skip(reader.type);
    else if (isRepeated)
      message[name] = readList((message[name] ?? []) as unknown[], type, end, depth);
    else message[name] = readValue(type, end, depth);
  }

  function readMessage(fields: Fields, end: number, depth: number): object {
    if (depth > DEPTH_MAX) throw new Error('it is nested too deeply');
    const message: Record<string, unknown> = {};
    while (reader.pos < end) readField(fields, message, end, depth);
    if (reader.pos !== end) throw new Error('it is truncated');
    return message;
  }

  return readMessage(MESSAGES.Request ?? {}, bytes.length, 0);
}

export interface PartialSuccess {
  readonly rejectedDataPoints: number;
  readonly errorMessage: string;
}

export function encodeExportResponse(partial: PartialSuccess | undefined): Uint8Array {
  const writer = new PbfWriter();
  if (partial !== undefined) writer.writeMessage(1, writePartialSuccess, partial);
  return writer.finish();
}

function writePartialSuccess(partial: PartialSuccess, writer: PbfWriter): void {
  writer.writeVarintField(1, partial.rejectedDataPoints);
  writer.writeStringField(2, partial.errorMessage);
}

/** A `google.rpc.Status`, the body of an error response. */
export function encodeStatus(message: string): Uint8Array {
  const writer = new PbfWriter();
  writer.writeStringField(2, message);
  return writer.finish();
}
