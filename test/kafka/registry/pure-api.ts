/** The registry's pure core, called like its API. */
import type { RegistryContext } from '../../../src/kafka/registry/call.ts';
import { RegistryError } from '../../../src/kafka/registry/errors.ts';
import { readRecord, writeRecord, type Fields } from '../../../src/kafka/registry/records.ts';
import { decide } from '../../../src/kafka/registry/routes.ts';
import { RegistryState } from '../../../src/kafka/registry/state.ts';

const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));

export function record(...fields: readonly (string | object)[]): string {
  const listed = fields.map((field) => (typeof field === 'string' ? { name: field, type: 'int' } : field));
  return JSON.stringify({ type: 'record', name: 'Order', fields: listed });
}
export const optional = (name: string): object => ({ name, type: 'int', default: 0 });

export class Api {
  state = new RegistryState();
  readonly findings: string[] = [];
  isStrict = false;
  report: RegistryContext['report'] = ({ rule }) => void this.findings.push(rule);
  readonly records: ReturnType<typeof writeRecord>[] = [];

  /** Returns the body, or the code of the error. */
  ask(call: string, body: Fields = {}): unknown {
    const [method = '', url = ''] = call.split(' ');
    try {
      const { json, changes } = decide(
        { state: this.state, clusterId: 'c', now: 7, isStrict: this.isStrict, report: this.report },
        { method, url, body },
      );
      for (const change of changes) this.state.apply(change);
      this.records.push(...changes.map(writeRecord));
      return JSON.parse(json || 'null');
    } catch (error) {
      if (error instanceof RegistryError) return error.code;
      throw error;
    }
  }

  member(name: string, call: string, body: Fields = {}): unknown {
    const answer = this.ask(call, body);
    return typeof answer === 'number' ? answer : (answer as Fields)[name];
  }

  /** Returns the id, or the code of the error. */
  register(subject: string, schema: string, more: Fields = {}): unknown {
    return this.member('id', `POST /subjects/${subject}/versions`, { schema, ...more });
  }

  load(records: readonly ReturnType<typeof writeRecord>[]): void {
    this.state = new RegistryState();
    for (const { key, value } of records) {
      const change = readRecord(bytesOf(key), bytesOf(value));
      if (change !== null) this.state.apply(change);
    }
  }
}
