/** The parts of JSON Schema that the generator reads. Types only. */

export interface ScalarSchema {
  readonly format?: string;
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly exclusiveMaximum?: number;
  readonly multipleOf?: number;
}

export interface Schema extends ScalarSchema {
  readonly [keyword: string]: unknown;
  readonly type?: string | string[];
  readonly enum?: unknown[];
  readonly examples?: unknown[];
  readonly anyOf?: Schema[];
  readonly oneOf?: Schema[];
  readonly allOf?: Schema[];
  readonly prefixItems?: Schema[];
  readonly items?: Schema | boolean;
  readonly contains?: Schema | boolean;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly properties?: Record<string, Schema>;
  readonly patternProperties?: Record<string, Schema>;
  readonly required?: string[];
  readonly propertyNames?: Schema;
  readonly additionalProperties?: Schema | boolean;
}
