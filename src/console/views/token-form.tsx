/** Asks for the token that the service was started with. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface TokenFormProps {
  /** What was wrong with the last token. '' if none was given. */
  readonly problem: string;
  readonly onToken: (token: string) => void;
}

export function TokenForm({ problem, onToken }: TokenFormProps): JSX.Element {
  const [token, setToken] = useState('');
  const input = useRef<HTMLInputElement>(null);
  const focus = (): void => {
    input.current?.focus();
    input.current?.select();
  };
  useLayoutEffect(focus, []);
  return (
    <main class="token">
      <form
        class="panel"
        onSubmit={(event) => {
          event.preventDefault();
          focus();
          onToken(token.trim());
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
            ref={input}
            type="password"
            name="token"
            autocomplete="off"
            required
            aria-invalid={problem !== ''}
            value={token}
            onInput={(event) => setToken(event.currentTarget.value)}
          />
        </label>
        <div role="alert">
          {problem !== '' && (
            <p class="failure">
              <span>
                <strong>Unauthorized</strong> {problem}
              </span>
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
