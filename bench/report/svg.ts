/**
 * What all charts share: the frame of the picture, colours, scales, legend and text. It is light or dark by the
 * reader's own setting. Pure. Every library that can draw a chart without a browser's document is larger than these
 * files.
 */

export const width = 760;
export const legend = { columns: 3, rowHeight: 18, top: 48, right: 18 };

/** Okabe and Ito's colours, without their black and yellow. People with colour blindness can tell them apart too. */
export const colours = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#56b4e9', '#e69f00'];

const style = `
    text { font: 12px system-ui, sans-serif; fill: #24292f }
    .title { font-size: 15px; font-weight: 600 }
    .back { fill: #ffffff }
    .grid { stroke: #d8dee4; stroke-width: 1 }
    .line { fill: none; stroke-width: 2 }
    .mark { stroke: #24292f }
    @media (prefers-color-scheme: dark) {
      text { fill: #e6edf3 }
      .back { fill: #0d1117 }
      .grid { stroke: #30363d }
      .mark { stroke: #e6edf3 }
    }
  `;

export function picture(title: string, height: number, parts: readonly string[]): string {
  const box = `viewBox="0 0 ${width} ${height}" role="img" aria-label="${escape(title)}"`;
  const all = [`<style>${style}</style>`, `<rect class="back" width="${width}" height="${height}"/>`, ...parts];
  return [`<svg xmlns="http://www.w3.org/2000/svg" ${box}>`, ...all.map((part) => `  ${part}`), '</svg>', ''].join(
    '\n',
  );
}

export function colourOf(at: number): string {
  return colours[at % colours.length] ?? '#000000';
}

export function text(x: number, y: number, content: string, attributes: string): string {
  return `<text x="${round(x)}" y="${round(y)}" ${attributes}>${escape(content)}</text>`;
}

/** Maps the range of the ticks to the range from `from` to `to`. */
export function scale(ticks: readonly number[], from: number, to: number, isLinear = false): (value: number) => number {
  const spread = isLinear ? Number : Math.log;
  const least = spread(Math.min(...ticks));
  const most = spread(Math.max(...ticks));
  if (least === most) return () => round((from + to) / 2);
  return (value) => round(from + ((spread(value) - least) / (most - least)) * (to - from));
}

export function round(value: number): number {
  return Math.round(value * 10) / 10;
}

/** XML cannot hold U+FFFE and U+FFFF at all. */
function escape(content: string): string {
  return content
    .replaceAll(/[\ufffe\uffff]/g, '\ufffd')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}

/** The entries stand in rows of three below the title. `sample` draws what an entry looks like, from this point on. */
export function legendEntry(name: string, at: number, left: number, sample: (x: number, y: number) => string): string {
  const x = round(left + (at % legend.columns) * ((width - left - legend.right) / legend.columns));
  const y = legend.top + Math.floor(at / legend.columns) * legend.rowHeight;
  return sample(x, y) + text(x + 26, y + 4, name, '');
}
