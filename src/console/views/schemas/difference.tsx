/** What has changed between two versions of a subject, always from the older to the newer one. */
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { SchemaVersion, ServedSubject } from '../../../service/routes/schema-routes.ts';
import { pathOf } from '../../api.ts';
import { FailureNote } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { compareLines, folded } from '../../state/line-difference.ts';
import { visible } from '../../state/message-text.ts';
import { plural } from '../../state/numbers.ts';
import { searchOf } from '../../state/route.ts';
import { schemaText } from '../../state/schema-text.ts';

const TAGS = { '+': 'ins', '-': 'del', ' ': 'span', '…': 'span' } as const;

export function Difference({
  shown,
  version,
}: {
  readonly shown: SchemaVersion;
  readonly version: string;
}): JSX.Element {
  const path = `${pathOf('schemas', shown.subject)}${searchOf({ version })}`;
  const { value, failure } = usePolled<ServedSubject>(path, { isPaused: true });
  if (value === null)
    return failure === null ? <p class="none loading">Loading…</p> : <FailureNote failure={failure} />;
  const [older, newer] = value.shown.version < shown.version ? [value.shown, shown] : [shown, value.shown];
  return <Changes older={older} newer={newer} />;
}

function Changes({ older, newer }: Readonly<Record<'older' | 'newer', SchemaVersion>>): JSX.Element {
  const lines = useMemo(() => folded(compareLines(linesOf(older), linesOf(newer))), [older.id, newer.id]);
  const count = (sign: string): number => lines.filter((line) => line.sign === sign).length;
  return (
    <>
      <p class="note">
        From version {older.version} to {newer.version}: {plural(count('+'), 'line')} added, {count('-')} removed.
      </p>
      <pre class="editor difference" tabIndex={0} aria-label="Difference">
        {lines.map(({ sign, text }, index) => {
          const Tag = TAGS[sign];
          return (
            <Tag key={index} class={sign === '…' ? 'soft' : undefined}>
              {sign} {visible(text)}
            </Tag>
          );
        })}
      </pre>
    </>
  );
}

/** The lines to compare, including the references, since two versions may differ only in those. */
function linesOf(version: SchemaVersion): string[] {
  const references = version.references?.map((each) => `// ${each.name} is version ${each.version} of ${each.subject}`);
  return [...(references ?? []), ...schemaText(version).trimEnd().split('\n')];
}
