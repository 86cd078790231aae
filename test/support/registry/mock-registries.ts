/** One server on loopback that stands for npm's registry, PyPI and Maven Central's Portal. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

export class MockRegistries {
  /** The account that has the npm package. Null: nobody has it. */
  npmOwner: string | null = null;
  npmVersion = '0.0.1';
  centralState = 'VALIDATED';
  bundle: Buffer = Buffer.alloc(0);
  /** The names of the uploaded wheels. */
  readonly wheels: string[] = [];
  isOnCentral = false;

  readonly #server = createServer((request, response) => {
    void this.#answer(request).then(([status, body]) => {
      response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  });

  /** Resolves to the variables that lead each tool here, with the secrets that this server takes. */
  async start(): Promise<Record<string, string>> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return {
      npm_config_registry: `${url}/npm/`,
      NPM_TOKEN: 'npm-secret',
      TWINE_REPOSITORY_URL: `${url}/pypi/`,
      PYPI_TOKEN: 'pypi-secret',
      CENTRAL_URL: url,
      CENTRAL_USERNAME: 'central',
      CENTRAL_PASSWORD: 'central-secret',
      NO_PROXY: '127.0.0.1',
      no_proxy: '127.0.0.1',
    };
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }

  async #answer(request: IncomingMessage): Promise<[number, unknown]> {
    const { url = '', method = '', headers } = request;
    const body = await buffer(request);
    const authorizations = [
      'Bearer npm-secret',
      `Basic ${btoa('__token__:pypi-secret')}`,
      `Bearer ${btoa('central:central-secret')}`,
    ];
    if (!authorizations.includes(headers.authorization ?? '')) return [401, {}];
    switch (`${method} ${url.replace(/\?namespace.*/, '')}`) {
      case 'GET /npm/-/whoami':
        return [200, { username: 'owner' }];
      case 'GET /npm/conclave-kafka':
        return this.npmOwner === null ? [404, {}] : [200, this.#npmPackage()];
      case 'POST /pypi/':
        this.wheels.push(/filename="(.*?)"/.exec(body.toString('latin1'))?.[1] ?? '');
        return [200, ''];
      case 'GET /api/v1/publisher/published':
        return [200, { published: this.isOnCentral }];
      case 'POST /api/v1/publisher/upload?publishingType=USER_MANAGED':
        this.bundle = body.subarray(
          body.indexOf('\r\n\r\n', body.indexOf('name="bundle"')) + 4,
          body.lastIndexOf('\r\n--'),
        );
        return [201, 'first'];
      case 'POST /api/v1/publisher/status?id=first':
        return [200, { deploymentState: this.centralState, errors: { common: ['Namespace is not allowed'] } }];
      case 'POST /api/v1/publisher/deployment/first':
        this.isOnCentral = true;
        return [204, ''];
      default:
        return [404, {}];
    }
  }

  #npmPackage(): object {
    const name = 'conclave-kafka';
    const version = this.npmVersion;
    const maintainers = [{ name: this.npmOwner, email: 'mail@example.com' }];
    return { name, maintainers, 'dist-tags': { latest: version }, versions: { [version]: { name, version } } };
  }
}
