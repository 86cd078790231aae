/** The errors of the registry's API, with the codes of Confluent's. */
import type { Unresolved } from './formats/format.ts';

export const RegistryCode = {
  BAD_REQUEST: 400,
  FORBIDDEN: 403,
  NO_SUCH_PATH: 404,
  WRONG_METHOD: 405,
  BODY_TOO_LARGE: 413,
  WRONG_MEDIA_TYPE: 415,
  INTERNAL: 500,
  SUBJECT_NOT_FOUND: 40401,
  VERSION_NOT_FOUND: 40402,
  SCHEMA_NOT_FOUND: 40403,
  SUBJECT_SOFT_DELETED: 40404,
  SUBJECT_NOT_SOFT_DELETED: 40405,
  VERSION_SOFT_DELETED: 40406,
  VERSION_NOT_SOFT_DELETED: 40407,
  NO_SUBJECT_CONFIG: 40408,
  NO_SUBJECT_MODE: 40409,
  INCOMPATIBLE_SCHEMA: 40901,
  INVALID_SCHEMA: 42201,
  INVALID_VERSION: 42202,
  INVALID_LEVEL: 42203,
  INVALID_MODE: 42204,
  NOT_PERMITTED: 42205,
  REFERENCE_EXISTS: 42206,
  INVALID_SUBJECT: 42208,
  SCHEMA_TOO_LARGE: 42209,
  INVALID_RULES: 42210,
  CONTEXT_NOT_EMPTY: 42211,
  /** Confluent has no such code. */
  UNDECIDABLE: 42290,
  STORE_FAILED: 50001,
  TIMEOUT: 50002,
} as const;

export class RegistryError extends Error {
  readonly code: number;
  readonly unresolved: Unresolved | undefined;

  constructor(name: keyof typeof RegistryCode, message: string, unresolved?: Unresolved) {
    super(message);
    this.unresolved = unresolved;
    this.code = RegistryCode[name];
  }

  /** The HTTP status: the first three digits of the code. */
  get status(): number {
    return this.code < 1_000 ? this.code : Math.floor(this.code / 100);
  }
}

export function subjectNotFound(subject: string): RegistryError {
  return new RegistryError('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`);
}
