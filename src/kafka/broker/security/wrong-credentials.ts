/** Why a login fails. */

/** The message is for the log of the broker. The client must not learn which users exist. */
export class WrongCredentials extends Error {
  /** Null: the client only learns that its name or its password is wrong. */
  readonly forClient: string | null;

  constructor(message: string, forClient: string | null = null) {
    super(message);
    this.forClient = forClient;
  }
}
