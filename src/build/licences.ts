/** Puts the licences of bundled packages beside their bundles, which keep no comments and so no notices. */
import fs from 'node:fs';
import type { RolldownOutput } from 'rolldown';

/** The folder and the name of the innermost package in a path. */
const PACKAGE = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;
const LICENCE = /^(licen[cs]e|notice|copying)/i;

/** `files` is the output of rolldown or vite, in which each chunk names its modules. */
export function copyLicences(files: RolldownOutput['output'], destination: string): void {
  const modules = files
    .flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []))
    .filter((id) => !id.startsWith('\0'));
  const packages = new Map(
    modules
      .map((id) => PACKAGE.exec(id))
      .filter((match) => match !== null)
      .map(([folder, name = '']) => [folder, name]),
  );
  for (const [folder, name] of packages) {
    const licences = fs.readdirSync(folder).filter((file) => LICENCE.test(file));
    if (licences.length === 0) throw new Error(`The bundled package ${name} has no licence file in ${folder}.`);
    // On Windows, `cpSync` may fail to replace a file whose path is not ASCII.
    for (const file of licences) {
      fs.copyFileSync(`${folder}/${file}`, `${destination}/${name.replace(/[\\/]/, '+')}.${file}`);
    }
  }
}
