/**
 * The files of a fixture: JSON in gzip, so that neither Git nor a formatter changes the data that an older program
 * wrote.
 */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { ClusterMetadata, TopicInfo } from '../../src/metadata/model.ts';
import { repositoryRoot } from '../support/project/repository.ts';

/** Logs are preallocated, so files end in many zeros. The fixture stores only how many. */
export interface KeptFile {
  readonly path: string;
  readonly length: number;
  readonly start: string;
}

export interface KeptAnswer {
  readonly index: number;
  /** An `OperationResult`; absent when refused. */
  readonly result?: unknown;
  readonly refusal?: string;
}

/** The answers and the state that the program which wrote the log computes from it. */
export interface Replayed {
  readonly answers: readonly KeptAnswer[];
  readonly state: unknown;
}

export interface FolderFixture {
  readonly files: readonly KeptFile[];
  readonly replayed: Replayed;
}

export interface ClearedFixture {
  readonly files: readonly KeptFile[];
  /** As the cluster reported them before it stopped. */
  readonly topics: readonly TopicInfo[];
}

export interface ConditionsFixture {
  readonly files: readonly KeptFile[];
  /** The results of the writes before the snapshot, and of those after it. */
  readonly inSnapshot: readonly unknown[];
  readonly inLog: readonly unknown[];
  readonly metadata: ClusterMetadata;
}

export interface DigestsFixture {
  readonly files: readonly KeptFile[];
  /** When it was written. */
  readonly unixSeconds: number;
  /** The batch with which a state machine with bytes is upgraded on etcd, in base64. */
  readonly batch: string;
}

export interface EtcdFixture {
  /** Keys below the prefix, with their values in base64. */
  readonly keys: Readonly<Record<string, string>>;
  readonly replayed: Replayed;
}

export interface LogIdFixture extends Pick<EtcdFixture, 'keys'> {
  readonly logId: string;
  /** Its writes 2 and 3 have registered the brokers with those ids. */
  readonly session: string;
  /** The result of the write that was not acknowledged. */
  readonly kept: unknown;
}

/** `commit` names the folder of its fixtures. */
export function writeFixture(commit: string, name: string, fixture: FolderFixture | EtcdFixture): void {
  fs.mkdirSync(new URL(`${commit}/`, folder), { recursive: true });
  fs.writeFileSync(pathOf(`${commit}/${name}`), gzipSync(JSON.stringify(fixture), { level: 9 }));
}

export function readFolderFixture(commit: string, nodes: number): FolderFixture {
  return readFixture(`${commit}/folder-${nodes}`) as FolderFixture;
}

export function readEtcdFixture(commit: string): EtcdFixture {
  return readFixture(`${commit}/etcd`) as EtcdFixture;
}

/** `name`: the path below this folder, without its ending. */
export function readFixture(name: string): unknown {
  return JSON.parse(gunzipSync(fs.readFileSync(pathOf(name))).toString('utf8'));
}

const folder = new URL('test/upgrade/', repositoryRoot);

function pathOf(name: string): URL {
  return new URL(`${name}.json.gz`, folder);
}

const ZEROS = Buffer.alloc(64 * 1024);

/** It skips whole blocks first, since a log file has megabytes of zeros. */
function withoutTrailingZeros(bytes: Buffer): Buffer {
  let rest = bytes;
  while (rest.subarray(-ZEROS.length).equals(ZEROS)) rest = rest.subarray(0, -ZEROS.length);
  return rest.subarray(0, rest.findLastIndex((byte) => byte !== 0) + 1);
}

export function keepFiles(folder: string): KeptFile[] {
  const names = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  return names
    .filter((path) => fs.statSync(join(folder, path)).isFile() && !path.includes('lock'))
    .map((path) => {
      const bytes = fs.readFileSync(join(folder, path));
      return { path, length: bytes.length, start: withoutTrailingZeros(bytes).toString('base64') };
    });
}

export function restoreFiles(files: readonly KeptFile[], folder: string): void {
  for (const { path, length, start } of files) {
    fs.mkdirSync(dirname(join(folder, path)), { recursive: true });
    fs.writeFileSync(join(folder, path), Buffer.from(start, 'base64'));
    fs.truncateSync(join(folder, path), length);
  }
}

const order = (...fields: object[]): string => JSON.stringify({ type: 'record', name: 'Order', fields });

/** Subject, text and format of the schemas in a folder with brokers. They got the ids from 1 on. */
export const SCHEMAS = [
  ['orders-value', order({ name: 'id', type: 'long' }), 'AVRO'],
  ['orders-value', order({ name: 'id', type: 'long' }, { name: 'note', type: 'string', default: '' }), 'AVRO'],
  ['prices-value', 'syntax = "proto3"; message Price { int32 cents = 1; }', 'PROTOBUF'],
  ['payments-value', '{ "type": "object", "properties": { "sum": { "type": "number" } } }', 'JSON'],
  ['deleted', '"string"', 'AVRO'],
] as const;

/** These topics keep a hundred years, and have one message that is aged by ninety. The first is on broker 1. */
export const AGED = { topics: ['wiped', 'aged'], yearMs: 365 * 86_400_000 };
