/** A Kafka client that sends any request, in any version, and decodes the response. */
import type { Api } from '../../src/kafka/protocol/api.ts';
import type { Fields } from '../../src/kafka/protocol/fields.ts';
import { Connection as BrokerConnection, ConnectionLost } from '../../src/kafka/client/connection.ts';

const ANSWER_MS = 10_000;

export type Values = Readonly<Record<string, unknown>>;
/** A string instead of values means that there was no response. */
export type Outcome = Values | 'the connection is closed' | 'no answer';

export class Connection {
  readonly #connection: BrokerConnection;

  private constructor(connection: BrokerConnection) {
    this.#connection = connection;
  }

  /** The connection ends after `limitMs` of silence, also between requests. */
  static async open(address: string, limitMs = ANSWER_MS): Promise<Connection> {
    return new Connection(await BrokerConnection.open(address, { limitMs }));
  }

  async ask<Request extends Fields, Answer extends Fields>(
    api: Api<Request, Answer>,
    version: number,
    message: Values,
  ): Promise<Outcome> {
    try {
      return await this.#connection.ask(api, message as never, version);
    } catch (error) {
      if (!(error instanceof ConnectionLost)) throw error;
      return error.failure === 'silent' ? 'no answer' : 'the connection is closed';
    }
  }

  /** Sends a request, and rejects if there is no response. */
  async mustAnswer<Answer>(api: unknown, version: number, message: Values): Promise<Answer> {
    const answer = await this.ask(api as Api, version, message);
    if (typeof answer === 'string') throw new Error(`${(api as Api).name}: ${answer}`);
    return answer as Answer;
  }

  close(): void {
    this.#connection.close();
  }
}
