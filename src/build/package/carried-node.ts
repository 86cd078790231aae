/** The Node that runs this program, as the packages for one platform carry it. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { read, type Files } from './files.ts';
import { runTool } from './tools.ts';

export interface CarriedNode {
  readonly files: Files;
  /** Tells pip on which systems this Node starts. */
  readonly wheelPlatform: string;
}

const ADVICE = 'Use a Node from nodejs.org, or write only the portable packages: npm run package -- tarball wheel jar';
/**
 * The paths of Node's licence relative to its executable: in the downloads of nodejs.org, in those for Windows, and in
 * Linux packages.
 */
const LICENCES = ['../LICENSE', 'LICENSE', '../share/doc/nodejs/LICENSE', '../share/doc/node/LICENSE'];
const MACHINES: Readonly<Record<string, string>> = {
  'linux-x64': 'x86_64',
  'linux-arm64': 'aarch64',
  'darwin-x64': 'x86_64',
  'darwin-arm64': 'arm64',
  'win32-x64': 'amd64',
  'win32-arm64': 'arm64',
};

export const platform = `${process.platform}-${process.arch}`;

export async function readNode(): Promise<CarriedNode> {
  const { execPath, config } = process;
  const refusal = (reason: string): Error => new Error(`${execPath} cannot be carried: ${reason}. ${ADVICE}`);
  const isShared = ([name, value]: [string, unknown]): boolean => name.startsWith('node_shared') && value === true;
  if (Object.entries(config.variables).some(isShared)) throw refusal('it loads libraries that other machines lack');
  const licence = LICENCES.map((path) => join(dirname(execPath), path)).find((path) => existsSync(path));
  if (licence === undefined) throw refusal('its licence is not installed with it');
  const bytes = readFileSync(execPath);
  const system = await findOldestSystem(bytes);
  const machine = MACHINES[platform];
  if (system === null || machine === undefined) throw refusal('it is not for Linux with glibc, macOS or Windows');
  const name = basename(execPath).endsWith('.exe') ? 'node.exe' : 'node';
  return {
    files: { [`bin/${name}`]: { bytes, isExecutable: true }, 'bin/node.LICENSE': read(licence) },
    wheelPlatform: `${system}_${machine}`,
  };
}

async function findOldestSystem(program: Buffer): Promise<string | null> {
  if (process.platform === 'win32') return 'win';
  if (process.platform === 'darwin') return oldestMacOs(await runTool('otool', ['-l', process.execPath]));
  return oldestLinux(program);
}

/** The oldest glibc that the program runs on. It names each version whose symbols it needs. */
export function oldestLinux(program: Buffer): string | null {
  const minors = [...program.toString('latin1').matchAll(/\0GLIBC_2\.(\d+)/g)].map(([, minor]) => Number(minor));
  return minors.length === 0 ? null : `manylinux_2_${Math.max(...minors)}`;
}

/**
 * The oldest macOS that the program runs on. From macOS 11 on pip knows only major versions, so a program for 13.5 must
 * ask for 14.
 */
export function oldestMacOs(loadCommands: string): string | null {
  const versions = [...loadCommands.matchAll(/^ *minos (\d+\.\d+)/gm)].map(([, version]) => Number(version));
  return versions.length === 0 ? null : `macosx_${Math.ceil(Math.max(...versions))}_0`;
}
