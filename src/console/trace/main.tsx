/** Entry point of a trace file: unpacks the trace that is in it, and shows it. */
import { render } from 'preact';
import type { Trace } from '../../drill/trace/model.ts';
import { makeAllTextVisible } from '../visible-text.ts';
import { Viewer } from './viewer.tsx';
import '../styles/trace.css';

const place = document.getElementById('page') as HTMLElement;
place.replaceChildren();
const text = atob(document.getElementById('trace')?.textContent ?? '');
const packed = new Blob([new Uint8Array(text.length).map((_, at) => text.charCodeAt(at))]);
const trace = (await new Response(packed.stream().pipeThrough(new DecompressionStream('gzip'))).json()) as Trace;
document.title = `${trace.title} · Conclave trace`;
makeAllTextVisible();
render(<Viewer trace={trace} />, place);
