// Stands in the place of Node, as a version manager does, and disturbs the launcher before it runs the command.
// It prints false addresses and broken text, and connects to the launcher's port: once in silence, once with a lie.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { connect } from 'node:net';

const words = process.argv.slice(2);
if (words.join().includes('sesame')) throw new Error('the token is on the command line');
const lie = JSON.stringify({ url: 'http://127.0.0.1:1', bootstrapServers: '127.0.0.1:1' });
writeSync(1, `${lie}\n`);
writeSync(2, Buffer.from('\xFF\xFE\n{ no end of line', 'latin1'));

const [order] = await once(process.stdin, 'data');
const { port, secret } = JSON.parse(order);
const open = () => connect(port, '127.0.0.1').on('error', () => undefined);
await once(open(), 'connect');
await once(open().end('x'.repeat(secret.length) + lie), 'finish');

const child = spawn(process.execPath, words, { stdio: ['pipe', 'inherit', 'inherit'] });
child.stdin.write(order);
process.stdin.pipe(child.stdin);
child.on('exit', (code) => process.exit(code ?? 1));
