/** Reads Kafka's settings for the signed tokens of OAUTHBEARER. */
import { existsSync } from 'node:fs';
import type { TokenRules } from '../../../kafka/broker/security/signed-token.ts';
import { listIn, wrongSetting, type SettingReader } from './setting-reader.ts';

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';
const KEYS = 'sasl.oauthbearer.jwks.endpoint.url';
/**
 * Maps each setting to the Java classes whose behaviour the brokers implement. Kafka 3 also has the handler in
 * `secured`.
 */
const CLASSES = {
  'sasl.server.callback.handler.class': [
    'OAuthBearerValidatorCallbackHandler',
    'secured.OAuthBearerValidatorCallbackHandler',
  ],
  'sasl.oauthbearer.jwt.validator.class': ['DefaultJwtValidator', 'BrokerJwtValidator'],
};
const NEED_KEYS = [
  ...Object.keys(CLASSES),
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.sub.claim.name',
];

/** Null: the listener takes unsigned tokens. `nameOf` finds the name under which a setting holds for the listener. */
export function readTokenRules(all: SettingReader, nameOf: (name: string) => string): TokenRules | null {
  const text = (name: string): string | undefined => all.text(nameOf(name));
  const own = (name: string): string => nameOf(`sasl.oauthbearer.${name}`);
  for (const [name, classes] of Object.entries(CLASSES)) {
    const known = classes.map((each) => `${PACKAGE}.${each}`);
    if (![undefined, ...known].includes(text(name)))
      throw wrongSetting(nameOf(name), `is supported only with the value ${known[0] ?? ''}`);
  }
  const keysUrl = text(KEYS);
  if (keysUrl === undefined) {
    const vain = NEED_KEYS.find((name) => (text(name) ?? 'sub') !== 'sub');
    if (vain === undefined) return null;
    throw wrongSetting(
      nameOf(vain),
      `has no effect without ${KEYS}, and tokens would not be verified. Add that setting`,
    );
  }
  checkUrl(nameOf(KEYS), keysUrl);
  const expected = (claim: 'audience' | 'issuer'): string | undefined => {
    const value = all.text(own(`expected.${claim}`));
    const isNamed = claim === 'audience' ? listIn(value).length > 0 : value !== undefined;
    if (all.flag(own(`allow.unverified.${claim}`)) === true || isNamed) return value;
    throw wrongSetting(own(`expected.${claim}`), `is missing. Set it, or set ${own(`allow.unverified.${claim}`)}=true`);
  };
  return {
    keysUrl,
    audiences: listIn(expected('audience')),
    issuer: expected('issuer') ?? null,
    subjectClaim: all.text(own('sub.claim.name')) ?? 'sub',
    scopeClaim: all.text(own('scope.claim.name')) ?? 'scope',
    skewSeconds: all.integer(own('clock.skew.seconds'), [0, 2 ** 31 - 1]) ?? 30,
    refreshMs: all.integer(own('jwks.endpoint.refresh.ms'), [1, 2 ** 63]) ?? 3_600_000,
  };
}

/**
 * Does not contact the server. That happens at the first login, since a test may start the server after the cluster.
 */
function checkUrl(name: string, text: string): void {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !['file:', 'http:', 'https:'].includes(url.protocol))
    throw wrongSetting(name, 'must be a URL that begins with https:, http: or file:');
  if (url.protocol === 'file:' && !existsSync(url)) throw wrongSetting(name, `names ${url.href}, which does not exist`);
}
