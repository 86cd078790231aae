/** The error for a definition that was given in place of a load. It has a load for that definition, ready to copy. */
import { isAbsolute, relative, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ClusterError } from '../../src/base/errors/errors.ts';
import { printableJson } from '../../src/base/text/printable.ts';
import type { StateMachineDefinition } from '../../src/definitions/definition.ts';

/** In parts, since the build replaces this expression even in strings. */
const MODULE_URL = ['import', 'meta', 'url'].join('.');

export class DefinitionWithoutLoad extends ClusterError {
  /** The source of a module in the working directory. */
  readonly sample: string;

  constructor(path: string, definition: StateMachineDefinition) {
    super(
      'InvalidArgument',
      `${path} is the definition of a state machine, and a load must say which calls to measure. ` +
        'Save these lines as load.mjs, and run: conclave bench ./load.mjs',
    );
    this.sample = sampleLoad(printableJson(specifierOf(path)), definition);
  }
}

function specifierOf(path: string): string {
  const fromHere = relative('.', path);
  // On Windows, no relative path leads to another drive.
  return isAbsolute(fromHere) ? pathToFileURL(path).href : `./${fromHere.split(sep).map(encodeURIComponent).join('/')}`;
}

function sampleLoad(specifier: string, { commands, queries }: StateMachineDefinition): string {
  const handlers = Object.entries<() => unknown>({ ...commands, ...queries });
  const [name = 'command', handler] = handlers[0] ?? [];
  const method = /^[a-z_$][\w$]*$/i.test(name) ? `.${name}` : `[${printableJson(name)}]`;
  // A handler's first parameter is the state.
  const args = Array.from({ length: (handler?.length ?? 1) - 1 }, () => 'sequence');
  return [
    `import definition from ${specifier};`,
    '',
    `export const stateMachine = new URL(${specifier}, ${MODULE_URL});`,
    'export const setup = ({ cluster }) => cluster.client(definition);',
    `// Call ${handlers.map(([each]) => printableJson(each)).join(' or ')} with your own arguments. sequence counts the calls.`,
    `export const operation = ({ state: client }, sequence) => client${method}(${args.join(', ')});`,
  ].join('\n');
}
