/** A project's folder with schemas of all formats, as different editors save them, and with files that are none. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export function folderOf(root: string, files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(root, 'project-'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

export const record = (name: string, ...fields: object[]): string =>
  JSON.stringify({ type: 'record', name, fields }, null, 1);
export const price = { name: 'price', type: 'shop.Money' };
export const note = { name: 'note', type: 'string' };
export const PROJECT = {
  'avro/orders-value.avsc': `\ufeff${record('shop.Order', price).replaceAll('\n', '\r\n')}`,
  'avro/types/money.avsc': `\ufeff${record('shop.Money', { name: 'cents', type: 'long' })}`,
  'proto/bills-value.proto': 'syntax = "proto3"; import "shop/id.proto"; message Bill { Id id = 1; }',
  'proto/shop/id.proto': 'syntax = "proto3"; message Id { string text = 1; }',
  'json/users-value.json': '{"type":"object","properties":{"name":{"$ref":"name.json"}}}',
  'json/name.json': '{"type":"string"}',
  'package.json': '{"name":"shop"}',
  'node_modules/a/broken.avsc': '{',
  '.git/broken.proto': '{',
};
export const SUBJECTS = ['bills-value', 'json/name.json', 'orders-value', 'shop.Money', 'shop/id.proto', 'users-value'];
