/** The messages of one topic, and beside them the forms that write to it. */
import type { JSX } from 'preact';
import { useAbilities } from '../../abilities.ts';
import { useKeptState } from '../../components/kept-state.ts';
import { LoadForm } from './load-form.tsx';
import { MessageList } from './message-list.tsx';
import { MessageSearch } from './message-search.tsx';
import { SendForm, type ShownTopic } from './send-form.tsx';

export function Messages({ topic, topicId, partitions }: ShownTopic): JSX.Element {
  const { mayChange } = useAbilities();
  const [isWriting, setWriting] = useKeptState(`writing ${topicId}`, false);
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
          <SendForm topic={topic} topicId={topicId} partitions={partitions} />
          <LoadForm topic={topic} />
        </div>
      )}
    </div>
  );
}
