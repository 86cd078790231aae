/** Asks for the token that the service was started with. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

interface TokenFormProps {
  /** Whether a token was given and was wrong. */
  readonly refused: boolean;
  readonly onToken: (token: string) => void;
}

export function TokenForm({ refused, onToken }: TokenFormProps): JSX.Element {
  const [token, setToken] = useState('');
  return (
    <main class="token">
      <form
        class="panel"
        onSubmit={(event) => {
          event.preventDefault();
          onToken(token);
        }}
      >
        <h2>This service requires a token</h2>
        <p>
          This service was started with <code>--token</code>. The token stays in this tab, and is sent to this service
          alone.
        </p>
        <label class="field">
          <span>Token</span>
          <input
            type="password"
            name="token"
            autocomplete="off"
            required
            aria-invalid={refused}
            value={token}
            onInput={(event) => setToken(event.currentTarget.value)}
          />
        </label>
        <div role="alert">
          {refused && (
            <p class="failure">
              <strong>Unauthorized</strong> this token is wrong
            </p>
          )}
        </div>
        <button type="submit" class="primary">
          Connect
        </button>
      </form>
    </main>
  );
}
