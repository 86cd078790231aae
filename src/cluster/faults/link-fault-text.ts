/** Describes the faults on one direction of a node link, for both the live page and the service. */

interface Faults {
  readonly delayMs?: number | readonly [number, number];
  readonly dropRate?: number;
  readonly duplicateRate?: number;
  readonly reorderRate?: number;
  readonly refuseHandshakes?: number;
  readonly closeAfterMessages?: number;
}

/** '' if there are no faults. */
export function faultText({ delayMs = 0, refuseHandshakes = 0, closeAfterMessages, ...rates }: Faults): string {
  const parts = [
    [delayMs].flat().some((ms) => ms > 0) && `${[delayMs].flat().join('–')} ms`,
    share(rates.dropRate, 'lost'),
    share(rates.duplicateRate, 'twice'),
    share(rates.reorderRate, 'late'),
    refuseHandshakes > 0 && 'refuses handshakes',
    closeAfterMessages !== undefined && 'will break',
  ];
  return parts.filter(Boolean).join(', ');
}

/** Completes "the link is …", as in "delayed by 70 ms". '' if there are no faults. */
export function faultPhrase({ delayMs, ...others }: Faults, regionDelayMs = 0): string {
  const isDelayed = delayMs !== undefined && Math.max(regionDelayMs, ...[delayMs].flat()) > 0;
  const rest = faultText(others);
  const parts = [isDelayed && `delayed by ${[delayMs].flat().join('–')} ms`, rest !== '' && `faulty: ${rest}`];
  return parts.filter(Boolean).join(' and ');
}

/** Describes the event of a `setFaults()`, after the link's name. */
export function faultsEventText({ faults, from }: Readonly<Record<string, unknown>>): string {
  const side = typeof from === 'number' ? `from node ${from} ` : '';
  const phrase = faultPhrase(faults ?? {});
  return side + (phrase === '' ? 'has no faults' : `is ${phrase}`);
}

function share(rate: number | undefined, word: string): string | false {
  return rate !== undefined && rate > 0 && `${Number((rate * 100).toFixed(1))} % ${word}`;
}
