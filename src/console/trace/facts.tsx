/** The text parts of a trace: what went wrong, and the details of one request. */
import type { ComponentChildren, JSX } from 'preact';
import type { Lane, Trace, TraceEvent } from '../../drill/trace/model.ts';
import { CopyButton } from '../components/copy-button.tsx';
import { Name } from '../components/name.tsx';
import { Panel } from '../components/panel.tsx';
import { duration, moment, plural, whole } from '../state/numbers.ts';
import { inSeconds } from '../state/time-window.ts';
import { nameOf } from './timeline.tsx';

function Terms({ terms }: { readonly terms: Record<string, ComponentChildren> }): JSX.Element {
  const given = Object.entries(terms).filter(([, value]) => Boolean(value));
  return (
    <dl class="terms">
      {given.flatMap(([name, value]) => [<dt key={name}>{name}</dt>, <dd key={`${name}:`}>{value}</dd>])}
    </dl>
  );
}

export function Summary({ trace, onShow }: { readonly trace: Trace; readonly onShow: () => void }): JSX.Element {
  const { title, outcome, fault, evidence, remedy, replay, difference } = trace;
  const terms = {
    Fault: fault,
    Evidence: evidence.length > 0 && evidence.map((text) => <p key={text}>{text}</p>),
    'First difference': difference && (
      <>
        {difference.text}{' '}
        {difference.event >= 0 && (
          <button type="button" class="link" onClick={onShow}>
            Zoom to it
          </button>
        )}
      </>
    ),
    Remedy: remedy,
    Replay: replay !== null && (
      <div class="replay">
        <code>{replay}</code>
        <CopyButton text={replay} what="the command" />
      </div>
    ),
  };
  return (
    <>
      <header class="view-head">
        <h1>
          <Name text={title} />
        </h1>
        <span class="badge bad">{outcome}</span>
        <span class="note">Conclave trace of {moment(trace.startedAt, 0)}</span>
      </header>
      {fault !== null && (
        <section class="panel" aria-label="Result">
          <Terms terms={terms} />
        </section>
      )}
      {trace.isCut && (
        <p class="failure">The record was cut: there were too many requests, so older ones are missing.</p>
      )}
    </>
  );
}

export function Details({
  trace,
  event,
}: {
  readonly trace: Trace;
  readonly event: TraceEvent | undefined;
}): JSX.Element {
  if (event === undefined) return <p class="panel none">No request is selected.</p>;
  const lane = trace.lanes[event.lane] as Lane;
  const [request, response] = (event.bodies ?? []).map((json) => (
    <pre key={json}>{JSON.stringify(JSON.parse(json), null, 2)}</pre>
  ));
  const terms = {
    Client: `${nameOf(lane)}${lane.isQuiet ? ', in the quiet run' : ''}`,
    Content: event.text,
    Time: `${inSeconds(event.at)}, ${/^(Share)?Fetch$/.test(event.api) ? 'after a wait of' : 'for'} ${duration(event.ms)}`,
    Broker: event.broker !== undefined && `${event.broker}, connection ${event.connection ?? ''}`,
  };
  return (
    <Panel
      title={event.broker === undefined ? 'Test' : 'Request'}
      aside={
        <span>
          {event.isHit && <span class="badge warn">hit by a fault</span>} {event.api}
        </span>
      }
    >
      <Terms terms={terms} />
      {request === undefined ? (
        <p class="note" hidden={event.broker === undefined}>
          The trace has no fields of this request. It has those of writes, reads, groups and transactions, and if it is
          large, only near the failure.
        </p>
      ) : (
        <div class="bodies" tabIndex={0}>
          <div>
            <h3>Sent</h3>
            {request}
          </div>
          <div>
            <h3>Response</h3>
            {response}
          </div>
        </div>
      )}
    </Panel>
  );
}

export function countsOf({ lanes, events }: Trace, isQuiet: boolean, listed: number): string {
  const idle = lanes.reduce((total, lane) => total + (lane.isQuiet === isQuiet ? lane.idle : 0), 0);
  const all = events.filter(({ lane }) => lanes[lane]?.isQuiet === isQuiet).length;
  return `${whole(listed)} of ${plural(all, 'event')}. Empty fetches and heartbeats are only counted: ${whole(idle)}.`;
}
