/** The files that a schema can import without a reference. Clients have them too, and do not register them. */
import protobuf from 'protobufjs';
import descriptor from 'protobufjs/ext/descriptor.js';
import type { ProtoFile } from './file.ts';
import { readText } from './read-text.ts';

export const DESCRIPTOR_PATH = 'google/protobuf/descriptor.proto';
export const META_PATH = 'confluent/meta.proto';

/** Each field is a type and a name. They are numbered from 1, and an empty one skips a number. */
function message(name: string, fields: string, rest = ''): string {
  const numbered = fields.split(',').map((field, index) => (field.trim() === '' ? '' : `${field} = ${index + 1};`));
  return `message ${name} { ${numbered.join('')} ${rest} }`;
}

/** The values are numbered from 0. */
function enumeration(name: string, values: string): string {
  const numbered = values.split(/\s+/).map((value, index) => `${value} = ${index};`);
  return `enum ${name} { ${numbered.join('')} }`;
}

const uses = (name: string): string => `import "google/protobuf/${name}.proto";`;
const meta = (kind: string, name: string): string => `extend google.protobuf.${kind}Options { Meta ${name} = 1088; }`;

/** By path, without `.proto`. The package of each file is its folder. */
const DECLARATIONS: Readonly<Record<string, readonly string[]>> = {
  'confluent/meta': [
    uses('descriptor'),
    'message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }',
    message('Rule', 'string name, string doc, string expr, string sql'),
    ...['File', 'Message', 'Field', 'Enum'].map((kind) => meta(kind, `${kind.toLowerCase()}_meta`)),
    meta('EnumValue', 'enum_value_meta'),
  ],
  'confluent/type/decimal': [message('Decimal', 'bytes value, uint32 precision, int32 scale')],
  'confluent/type/variant': [message('Variant', 'bytes metadata, bytes value')],
  // Some clients were generated when the file had this path.
  'confluent/types/decimal': ['import public "confluent/type/decimal.proto";'],
  'google/protobuf/source_context': [message('SourceContext', 'string file_name')],
  'google/protobuf/api': [
    uses('source_context'),
    uses('type'),
    message(
      'Api',
      `string name, repeated Method methods, repeated Option options, string version, SourceContext source_context,
       repeated Mixin mixins, Syntax syntax, string edition`,
    ),
    message(
      'Method',
      `string name, string request_type_url, bool request_streaming, string response_type_url, bool response_streaming,
       repeated Option options, Syntax syntax, string edition`,
    ),
    message('Mixin', 'string name, string root'),
  ],
  'google/protobuf/type': [
    uses('any'),
    uses('source_context'),
    message(
      'Type',
      `string name, repeated Field fields, repeated string oneofs, repeated Option options,
       SourceContext source_context, Syntax syntax, string edition`,
    ),
    message(
      'Field',
      `Kind kind, Cardinality cardinality, int32 number, string name, , string type_url, int32 oneof_index, bool packed,
       repeated Option options, string json_name, string default_value`,
      enumeration(
        'Kind',
        `TYPE_UNKNOWN TYPE_DOUBLE TYPE_FLOAT TYPE_INT64 TYPE_UINT64 TYPE_INT32 TYPE_FIXED64 TYPE_FIXED32 TYPE_BOOL
         TYPE_STRING TYPE_GROUP TYPE_MESSAGE TYPE_BYTES TYPE_UINT32 TYPE_ENUM TYPE_SFIXED32 TYPE_SFIXED64 TYPE_SINT32
         TYPE_SINT64`,
      ) +
        enumeration(
          'Cardinality',
          'CARDINALITY_UNKNOWN CARDINALITY_OPTIONAL CARDINALITY_REQUIRED CARDINALITY_REPEATED',
        ),
    ),
    message(
      'Enum',
      `string name, repeated EnumValue enumvalue, repeated Option options, SourceContext source_context, Syntax syntax,
       string edition`,
    ),
    message('EnumValue', 'string name, int32 number, repeated Option options'),
    message('Option', 'string name, Any value'),
    enumeration('Syntax', 'SYNTAX_PROTO2 SYNTAX_PROTO3 SYNTAX_EDITIONS'),
  ],
  'google/type/calendar_period': [
    enumeration('CalendarPeriod', 'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR'),
  ],
  'google/type/color': [
    uses('wrappers'),
    message('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha'),
  ],
  'google/type/date': [message('Date', 'int32 year, int32 month, int32 day')],
  'google/type/datetime': [
    uses('duration'),
    message(
      'DateTime',
      'int32 year, int32 month, int32 day, int32 hours, int32 minutes, int32 seconds, int32 nanos',
      'oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }',
    ),
    message('TimeZone', 'string id, string version'),
  ],
  'google/type/dayofweek': [
    enumeration('DayOfWeek', 'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY'),
  ],
  'google/type/decimal': [message('Decimal', 'string value')],
  'google/type/expr': [message('Expr', 'string expression, string title, string description, string location')],
  'google/type/fraction': [message('Fraction', 'int64 numerator, int64 denominator')],
  'google/type/interval': [
    uses('timestamp'),
    message('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time'),
  ],
  'google/type/latlng': [message('LatLng', 'double latitude, double longitude')],
  'google/type/money': [message('Money', 'string currency_code, int64 units, int32 nanos')],
  'google/type/month': [
    enumeration(
      'Month',
      'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
    ),
  ],
  'google/type/phone_number': [
    message(
      'PhoneNumber',
      ', , string extension',
      `oneof kind { string e164_number = 1; ShortCode short_code = 2; }
       ${message('ShortCode', 'string region_code, string number')}`,
    ),
  ],
  'google/type/postal_address': [
    message(
      'PostalAddress',
      `int32 revision, string region_code, string language_code, string postal_code, string sorting_code,
       string administrative_area, string locality, string sublocality, repeated string address_lines,
       repeated string recipients, string organization`,
    ),
  ],
  'google/type/quaternion': [message('Quaternion', 'double x, double y, double z, double w')],
  'google/type/timeofday': [message('TimeOfDay', 'int32 hours, int32 minutes, int32 seconds, int32 nanos')],
};

/** The types of descriptor.proto. The default export of the module is their namespace, which its typings do not say. */
export function describeDescriptors(): protobuf.INamespace {
  return (descriptor as unknown as protobuf.Namespace).toJSON();
}

/** The files that protobufjs has as JSON, apart from descriptor.proto. */
const BUNDLED = ['any', 'duration', 'empty', 'field_mask', 'struct', 'timestamp', 'wrappers'];

export const BUILT_IN_PATHS = [
  ...[...BUNDLED, 'descriptor'].map((name) => `google/protobuf/${name}`),
  ...Object.keys(DECLARATIONS),
].map((name) => `${name}.proto`);

const files = new Map<string, ProtoFile>();

export function findBuiltIn(path: string): ProtoFile | undefined {
  if (!BUILT_IN_PATHS.includes(path)) return undefined;
  return files.getOrInsertComputed(path, () => readText(textOf(path)).file);
}

function textOf(path: string): string {
  const name = `package ${path.slice(0, path.lastIndexOf('/')).replaceAll('/', '.')};`;
  if (path === DESCRIPTOR_PATH) return name + fromJson(describeDescriptors());
  const google: protobuf.INamespace | undefined = protobuf.common.get(path)?.nested?.['google'];
  const declared = DECLARATIONS[path.replace('.proto', '')]?.join('\n');
  return `syntax = "proto3"; ${name} ${declared ?? fromJson(google?.nested?.['protobuf'] ?? {})}`;
}

function fromJson({ nested = {} }: protobuf.INamespace): string {
  const types = Object.entries(nested as Record<string, protobuf.IType | protobuf.IEnum>).map(([name, type]) => {
    if ('fields' in type) return `message ${name} { ${fieldsFromJson(type)} ${fromJson(type)} }`;
    return `enum ${name} { ${Object.entries(type.values)
      .map((value) => `${value.join(' = ')};`)
      .join('')} }`;
  });
  return types.join('');
}

function fieldsFromJson({ fields, oneofs = {} }: protobuf.IType): string {
  const write = (name: string): string => {
    // The names are in camel case, with the real name beside each that differs.
    const {
      rule = '',
      type,
      id,
      keyType,
      protoName = name,
    } = fields[name] as protobuf.IMapField & { protoName?: string };
    return `${rule} ${keyType ? `map<${keyType}, ${type}>` : type} ${protoName} = ${id};`;
  };
  const members = new Set(Object.values(oneofs).flatMap(({ oneof }) => oneof));
  const plain = Object.keys(fields).filter((name) => !members.has(name));
  const grouped = Object.entries(oneofs).map(([name, { oneof }]) => `oneof ${name} { ${oneof.map(write).join('')} }`);
  return [...plain.map(write), ...grouped].join('');
}
