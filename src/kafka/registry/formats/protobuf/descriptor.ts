/** The bytes of a FileDescriptorProto, and the parts of it that the registry uses. Options stay bytes here. */
import protobuf from 'protobufjs';
import { InvalidSchema } from '../format.ts';
import { describeDescriptors } from './built-in.ts';

export interface Described {
  readonly name?: string;
  readonly options?: Uint8Array | undefined;
}

export interface FieldDescriptor extends Described {
  readonly number?: number;
  readonly label?: number;
  readonly type?: number;
  readonly typeName?: string | undefined;
  readonly extendee?: string | undefined;
  readonly defaultValue?: string | undefined;
  readonly oneofIndex?: number | undefined;
  readonly jsonName?: string | undefined;
  readonly proto3Optional?: boolean | undefined;
}

export interface RangeDescriptor {
  readonly start?: number;
  readonly end?: number;
}

export interface TypeDescriptor extends Described {
  readonly visibility?: number | undefined;
  /** The end belongs to the range in an enum, but not in a message. */
  readonly reservedRange: readonly RangeDescriptor[];
  readonly reservedName: readonly string[];
}

export interface EnumDescriptor extends TypeDescriptor {
  readonly value: readonly (Described & { readonly number?: number })[];
}

export interface MessageDescriptor extends TypeDescriptor {
  readonly field: readonly FieldDescriptor[];
  readonly extension: readonly FieldDescriptor[];
  readonly nestedType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
  readonly extensionRange: readonly RangeDescriptor[];
  readonly oneofDecl: readonly Described[];
}

export interface MethodDescriptor extends Described {
  readonly inputType?: string;
  readonly outputType?: string;
  readonly clientStreaming?: boolean | undefined;
  readonly serverStreaming?: boolean | undefined;
}

export interface ServiceDescriptor extends Described {
  readonly method: readonly MethodDescriptor[];
}

export interface FileDescriptor extends Described {
  readonly package?: string | undefined;
  readonly dependency: readonly string[];
  readonly publicDependency: readonly number[];
  readonly weakDependency: readonly number[];
  readonly optionDependency?: readonly string[];
  readonly messageType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
  readonly service: readonly ServiceDescriptor[];
  readonly extension: readonly FieldDescriptor[];
  readonly syntax?: string | undefined;
  readonly edition?: number | undefined;
}

/** In these lists, the index is the number in a descriptor. */
export const LABELS = ['', 'optional', 'required', 'repeated'] as const;
export const VISIBILITIES = [undefined, 'local', 'export'] as const;
export const EDITIONS = new Map([
  ['2023', 1000],
  ['2024', 1001],
  ['2026', 1002],
]);
export const TYPE_CODES = { group: 10, message: 11, enum: 14 } as const;

let fileType: protobuf.Type | undefined;

function loadFileType(): protobuf.Type {
  const json = JSON.stringify(describeDescriptors()).replace(/"type":"\w+Options"/g, '"type":"bytes"');
  return protobuf.Root.fromJSON(JSON.parse(json) as protobuf.INamespace).lookupType('FileDescriptorProto');
}

export function decodeDescriptor(base64: string): FileDescriptor {
  fileType ??= loadFileType();
  try {
    return fileType.toObject(fileType.decode(Buffer.from(base64, 'base64')), { arrays: true }) as FileDescriptor;
  } catch (error) {
    const reason = (error as Error).message;
    throw new InvalidSchema(`the schema is neither .proto text nor a FileDescriptorProto in base64: ${reason}`);
  }
}

export function encodeDescriptor(descriptor: FileDescriptor): string {
  fileType ??= loadFileType();
  return Buffer.from(fileType.encode(descriptor).finish()).toString('base64');
}
