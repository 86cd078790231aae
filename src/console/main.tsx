/** Entry point of the live page: shows it, and begins to listen. */
import { render } from 'preact';
import { Feed } from './feed.js';
import { ignoreRepeatedPresses } from './single-press.js';
import { publish } from './store.js';
import { keepToken } from './token.js';
import { App } from './views/app.js';
import { makeAllTextVisible } from './visible-text.js';

const feed = new Feed(publish);

function takeToken(token: string | null): void {
  keepToken(token);
  publish({ kind: 'connection', connection: { kind: 'connecting' } });
  feed.start();
}

makeAllTextVisible();
ignoreRepeatedPresses();
const place = document.getElementById('page');
if (place !== null) render(<App onToken={takeToken} />, place);
feed.start();
