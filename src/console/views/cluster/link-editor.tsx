/** One direction of a link: what passes, and the faults that it is given. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { post } from '../../api.ts';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import { compact, plural, whole } from '../../state/numbers.ts';
import type { DirectionTraffic } from '../../state/traffic.ts';
import { useAction } from '../../components/action.ts';
import { NumberField } from '../../components/fields.tsx';
import type { Selection } from '../../state/link-text.ts';
import type { DirectionReport } from '../../../index.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { faultsWith, formForBoth, formOf, type LinkForm } from '../../state/link-form.ts';
import { ActionNotes } from '../../components/action-notes.tsx';

interface LinkEditorProps {
  readonly selection: Selection;
  readonly dashboard: DashboardState;
  readonly traffic: DirectionTraffic | undefined;
  readonly onClose: () => void;
}

export function LinkEditor({ selection, dashboard, traffic, onClose }: LinkEditorProps): JSX.Element {
  const { from, to } = selection;
  const link = dashboard.links.find(({ ends }) => ends.includes(from) && ends.includes(to));
  const name = `Node ${from} to node ${to}`;
  return (
    <div class="editor" role="group" aria-label={name}>
      <div class="panel-head">
        <h3>{name}</h3>
        <button type="button" class="quiet" onClick={onClose} aria-label="Close">
          ✕
        </button>
      </div>
      <p class="note">{trafficText(traffic, link?.reconnects ?? 0)}</p>
      {link?.lastError !== undefined && link.state !== 'connected' && <p class="note">{link.lastError}</p>}
      {!dashboard.readOnly && <FaultForm selection={selection} directions={link?.directions ?? []} />}
    </div>
  );
}

function trafficText(traffic: DirectionTraffic | undefined, reconnects: number): string {
  if (traffic === undefined) return 'The link does not respond.';
  const { deliveredPerSecond, report } = traffic;
  const again = plural(reconnects, 'time');
  const counts = `${whole(report.dropped)} lost so far, ${whole(report.queued)} waiting`;
  return `${compact(deliveredPerSecond)} messages/s, ${counts}, connected again ${again}`;
}

interface FaultFormProps {
  readonly selection: Selection;
  readonly directions: readonly DirectionReport[];
}

function FaultForm({ selection: { from, to }, directions }: FaultFormProps): JSX.Element {
  const action = useAction();
  const [typed, setTyped] = useState<LinkForm>({});
  /** What was applied to this direction alone, and may still be applied to both. */
  const [oneWay, setOneWay] = useState<LinkForm>({});
  const own = directions.find((each) => each.from === from);
  const { delay, drop, range } = { ...formOf(own), ...typed };
  const forBoth = formForBoth(oneWay, own, typed);
  const path = `/v1/links/${from}/${to}`;
  const apply = async (isBoth: boolean): Promise<void> => {
    const changed = directions.filter((each) => isBoth || each === own);
    const form = isBoth ? forBoth : typed;
    await Promise.all(changed.map((each) => post(`${path}/faults`, { ...faultsWith(each, form), from: each.from })));
    setOneWay(isBoth ? {} : forBoth);
    setTyped((now) => (now === typed ? {} : now));
  };
  const cutButton = (text: string, request: () => Promise<void>, isDisabled = false): JSX.Element => (
    <ActionButton text={text} label={text} isDanger isDisabled={isDisabled} action={action} request={request} />
  );
  const heal = (): Promise<void> => post(`${path}/heal`).then(() => setTyped({}));
  const isEmpty = (form: LinkForm): boolean => Object.keys(form).length === 0 || own === undefined;
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        void action.run('Apply the faults', () => apply(event.submitter?.getAttribute('name') === 'both'));
      }}
    >
      <div class="fields">
        <NumberField
          step="any"
          least={0}
          name="Delay, ms"
          value={delay}
          most={Math.max(60_000, Number(formOf(own).delay))}
          {...(range !== '' && { ifEmpty: range })}
          onValue={(text) => setTyped({ ...typed, delay: text })}
        />
        <NumberField
          step="any"
          least={0}
          name="Drop, %"
          value={drop}
          most={100}
          onValue={(text) => setTyped({ ...typed, drop: text })}
        />
      </div>
      <div class="actions">
        <button type="submit" disabled={isEmpty(typed)} aria-busy={action.isBusy('Apply the faults')}>
          Apply to {from}→{to}
        </button>
        <button type="submit" name="both" disabled={isEmpty(forBoth)}>
          Apply to both
        </button>
      </div>
      <div class="actions">
        {cutButton(`Cut ${from}→${to}`, () => post(`${path}/cut`, { from }), own?.cut)}
        {cutButton('Cut both', () => post(`${path}/cut`))}
        <ActionButton text="Heal link" label="Heal link" action={action} request={heal} />
      </div>
      <ActionNotes attempts={action.attempts} />
    </form>
  );
}
