/** Says what requests wait for, and how they have ended. */
import type { JSX } from 'preact';
import { asSentence } from '../../base/text/words.ts';
import { reasonText } from '../state/reason-text.ts';
import { usePageState } from '../store.ts';
import { dismiss, isRunning, type Attempt } from './action.ts';

const MAY_HAVE_EFFECT = 'This attempt may have taken effect, so check before you repeat it.';

export function ActionNotes({ attempts }: { readonly attempts: readonly Attempt[] }): JSX.Element {
  const shown = attempts.filter(({ state, owner }) => state !== 'running' || !owner.isMounted);
  return (
    <div role="alert" class="action-notes">
      {shown.map((attempt, at) =>
        isRunning(attempt) ? <Waiting key={at} {...attempt} /> : <Outcome key={at} attempt={attempt} />,
      )}
    </div>
  );
}

function Waiting({ name, waitsFor = 'the cluster' }: Attempt): JSX.Element {
  const { dashboard } = usePageState();
  const problems = [...(dashboard?.reasons ?? []), ...(dashboard?.metadata?.problems ?? [])].map(reasonText);
  return (
    <p class="banner">
      <strong>{name}</strong> is waiting for {waitsFor}.
      {problems.length > 0 && ` Now: ${asSentence(problems.join('; '))}`}
    </p>
  );
}

function Outcome({ attempt }: { readonly attempt: Attempt }): JSX.Element {
  const { name, state, ifUnknown = MAY_HAVE_EFFECT } = attempt;
  const failure = typeof state === 'string' ? null : state;
  return (
    <p class={failure === null ? 'failure done' : 'failure'}>
      {failure === null ? (
        <span>{name}: done.</span>
      ) : (
        <span>
          {name}: <strong>{failure.code}</strong> {failure.message} {failure.isOutcomeUnknown && ifUnknown}
        </span>
      )}
      <button
        type="button"
        class="quiet"
        onClick={() => dismiss(attempt)}
        aria-label={failure === null ? 'Dismiss the note' : 'Dismiss the error'}
      >
        ✕
      </button>
    </p>
  );
}
