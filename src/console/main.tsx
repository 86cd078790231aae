/** Entry point of the live page: shows it, and begins to listen. */
import { render } from 'preact';
import { Feed } from './feed.ts';
import { limitImplicitSubmit } from './implicit-submit.ts';
import { ignoreRepeatedPresses } from './single-press.ts';
import { publish } from './store.ts';
import { keepToken } from './token.ts';
import { App } from './views/app.tsx';
import { makeAllTextVisible } from './visible-text.ts';

const feed = new Feed(publish);

function takeToken(token: string | null): void {
  keepToken(token);
  publish({ kind: 'connection', connection: { kind: 'connecting' } });
  feed.start();
}

makeAllTextVisible();
ignoreRepeatedPresses();
limitImplicitSubmit();
const place = document.getElementById('page');
if (place !== null) render(<App onToken={takeToken} />, place);
feed.start();
