/** The messages of one topic, and beside them the forms that write to it. */
import type { JSX } from 'preact';
import { useAbilities } from '../../abilities.js';
import { useKeptState } from '../../components/kept-state.js';
import { LoadForm } from './load-form.js';
import { MessageList } from './message-list.js';
import { MessageSearch } from './message-search.js';
import { SendForm } from './send-form.js';

export function Messages({ topic, partitions }: { readonly topic: string; readonly partitions: number }): JSX.Element {
  const { mayChange } = useAbilities();
  const [isWriting, setWriting] = useKeptState(`writing ${topic}`, false);
  return (
    <div class="messages">
      <div class="panel">
        <MessageSearch>
          {mayChange && (
            <button
              type="button"
              class={isWriting ? '' : 'primary'}
              aria-expanded={isWriting}
              onClick={() => setWriting(!isWriting)}
            >
              {isWriting ? 'Close the form' : 'Write a message'}
            </button>
          )}
        </MessageSearch>
        <MessageList topic={topic} />
      </div>
      {isWriting && (
        <div class="writing">
          <SendForm topic={topic} partitions={partitions} />
          <LoadForm topic={topic} />
        </div>
      )}
    </div>
  );
}
