/** The public address of the repository, and the names in registries that follow from it. */

export interface Address {
  readonly host: string;
  /** The first part of the path. */
  readonly owner: string;
  /** Such as `owner/name`. */
  readonly path: string;
  /** The page of the repository. */
  readonly url: string;
  /** Where git pushes: over SSH if the setting names that. */
  readonly remote: string;
}

/** npm's short forms. One without a prefix means GitHub. */
const SHORT_FORMS: Readonly<Record<string, string>> = {
  github: 'github.com',
  gitlab: 'gitlab.com',
  bitbucket: 'bitbucket.org',
};
/** Maven Central gives each account on these hosts a namespace. */
const NAMESPACES: Readonly<Record<string, string>> = {
  'github.com': 'io.github',
  'gitlab.com': 'io.gitlab',
  'gitee.com': 'io.gitee',
  'bitbucket.org': 'io.bitbucket',
};
const SHORT = /^(?:(github|gitlab|bitbucket):)?(?=[\w-]+\/)/;
const LONG = /^(?:(?:git\+)?https:\/\/|(?:git\+)?(ssh):\/\/git@|(git)@)([\w-]+(?:\.[\w-]+)+)[/:](?!\d+\/)(.*)$/;
const PATH = /^(\w[\w.-]*)(?:\/\w[\w.-]*)+$/;

/** Takes the forms that npm takes for `repository`, except those with a port or a password. */
export function parseAddress(setting: string): Address {
  const long = setting.replace(SHORT, (_all, service?: string) => `https://${SHORT_FORMS[service ?? 'github']}/`);
  const [, sshUrl, sshLogin, name = '', rest = ''] = LONG.exec(long) ?? [];
  const path = rest.replace(/(\.git)?\/?$/, '');
  const owner = PATH.exec(path)?.[1];
  if (owner === undefined) {
    throw new Error('"repository" in package.json must have the form https://HOST/OWNER/NAME, without port or login.');
  }
  const host = name.toLowerCase();
  const url = `https://${host}/${path}`;
  const remote = (sshUrl ?? sshLogin) === undefined ? `${url}.git` : `git@${host}:${path}.git`;
  return { host, owner, path, url, remote };
}

/**
 * The Maven group id. On a host without its own namespaces, the owner proves to Maven Central that the domain is
 * theirs.
 */
export function mavenGroup({ host, owner }: Address): string {
  const namespace = NAMESPACES[host];
  return namespace === undefined ? host.split('.').reverse().join('.') : `${namespace}.${owner.toLowerCase()}`;
}

/** The folder of the Go module in its tag. Go names a package after the end of its path. */
export const GO_FOLDER = 'conclavetest';

export function goModule({ host, path }: Address, version: string): string {
  // With `.git` in the path, Go needs no help from the host to see where the repository ends.
  const isKnown = host in NAMESPACES && path.split('/').length === 2;
  const major = Number.parseInt(version);
  return `${host}/${path}${isKnown ? '' : '.git'}/${GO_FOLDER}${major < 2 ? '' : `/v${major}`}`;
}
