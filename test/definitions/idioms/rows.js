/**
 * The table of idioms. Each row's `run` is a command, which must give the result and the state that it gives on a plain
 * state. It may use only its arguments, since it is compiled again in sloppy mode for CommonJS.
 *
 * A row with `expects` names its exceptions. That function gets the conditions, and may return:
 *
 * - `error`: the command fails with this message, and changes nothing;
 * - `warning`: the command gets this one warning;
 * - `like`: the command acts as this function does on a plain state.
 *
 * A row with `fromFormat` is left out in the earlier formats. Each row runs as a query too, unless it has
 * `isOnlyForCommands`, since it needs the clock or the random numbers of an entry.
 */

const ARE_NOT_STORED =
  'is not stored, since only a plain object keeps its fields. Use set() for a Map, add() for a Set, or a plain object.';
const NO_SPECIAL_FIELDS = 'is a draft, which cannot be frozen or get special properties.';
const unsupportedIn = (format) =>
  `cannot be replicated. Use primitives, plain objects, arrays, Map, Set, Date, ${format < 5 ? 'Uint8Array' : 'Temporal values, typed arrays'} or Buffer.`;

/** From format 3 on, the command fails. Before, it acts `like` one without that field. */
const losesField =
  (path, like) =>
  ({ format }) =>
    format > 2 ? { error: `${path} ${ARE_NOT_STORED}` } : { like, warning: `${path} ${ARE_NOT_STORED}` };

const REPLAY_ADVICE =
  'If another build has acknowledged this call, its write is now missing. ' +
  'Then stop this process before it takes a command, and start it with that build.';

export function initialState(size) {
  const ids = Array.from({ length: size }, (_, id) => id);
  return {
    map: new Map(ids.map((id) => [id, { id }])),
    set: new Set(ids),
    list: ids.map((id) => ({ id })),
    fields: Object.fromEntries(ids.map((id) => [`k${id}`, { id }])),
    user: { name: 'ann', address: { city: 'Oslo' }, roles: ['reader', 'writer'] },
    dated: { at: new Date(5), bytes: Uint8Array.of(1, 2) },
    books: { ids: [1], entities: { 1: { id: 1, title: 'Raft' } } },
    archive: [],
  };
}

/** Format 1 fails with this message. */
const failsInFormat1 =
  (error) =>
  ({ format }) =>
    format === 1 ? { error } : {};

const actsInFormat1 =
  (like) =>
  ({ format }) =>
    format === 1 ? { like } : {};

const refusesFrozenDraft = ({ format }) => ({
  error:
    format === 1
      ? `state.user ${NO_SPECIAL_FIELDS}`
      : 'state.user is frozen until the call returns. Pass immer a copy() of conclave/state-machine.',
});

const LANGUAGE = {
  'loops and spreads': {
    run(state) {
      let sum = 0;
      for (const [key, { id }] of state.map) sum += key + id;
      for (const name in state.fields) sum += state.fields[name].id;
      return [sum, [...state.set], { ...state.fields }, new Map(state.map), new Set(state.set), Array.from(state.list)];
    },
  },
  'an iterator after a break': {
    run({ set }) {
      const values = set.values();
      const [first] = values;
      return [first, values.next().value];
    },
    expects: actsInFormat1(() => [0, undefined]),
  },
  'sort, splice and shift': {
    run({ list }) {
      list.sort((one, other) => other.id - one.id);
      list.splice(1, 1, ...list.map(({ id }) => ({ id: -id })));
      return [list.shift(), list.unshift({ id: 0.5 }), list.toReversed()];
    },
  },
  'a throw after many changes': {
    run({ map, set, list, fields }) {
      list.splice(2, 1, ...list.map(({ id }) => id));
      list.splice(1, list.length - 2);
      map.clear();
      set.delete(1);
      delete fields.k1;
      throw new Error('refused');
    },
  },
  'an error whose message cannot be read': {
    run({ map }) {
      map.set('new', 1);
      throw Object.defineProperty(new Error('hidden'), 'message', { get: () => JSON.parse('') });
    },
    expects: () => ({ error: 'A value was thrown whose name, message or code cannot be read.' }),
  },
  'a cache that evicts its oldest entry': {
    run({ map }) {
      for (let left = 5; left > 0; left -= 1) {
        const [[key, value]] = map;
        map.delete(key);
        map.set(`again ${key}`, value);
      }
    },
  },
  JSON: { run: (state) => JSON.parse(JSON.stringify(state)) },
  'structuredClone()': {
    run: (state) => void state.archive.push(structuredClone([state.map, state.set, state.list, state.dated])),
    expects: failsInFormat1(/could not be cloned\.$/),
  },
  'inspect()': { run: (state, { util }) => util.inspect(state) },
  'isDeepStrictEqual()': {
    run: ({ map, set, list, fields }, { util: { isDeepStrictEqual } }) => [
      [isDeepStrictEqual(list, [...list]), isDeepStrictEqual({ ...fields }, fields)],
      [isDeepStrictEqual(map, new Map(map)), isDeepStrictEqual(new Set(set), set)],
      [isDeepStrictEqual(map, new Map([...map, [1, 'other']])), isDeepStrictEqual(set, new Set())],
    ],
    expects: actsInFormat1(() => [
      [true, true],
      [false, false],
      [false, false],
    ]),
  },
  'frozen, sealed and extensible': {
    run: ({ map, set, list, fields }) =>
      [map, set, list, fields].map((each) => [Object.isFrozen(each), Object.isSealed(each), Object.isExtensible(each)]),
  },
  'Object.freeze()': {
    run: ({ user }) => Object.freeze(user),
    expects: () => ({ error: `state.user ${NO_SPECIAL_FIELDS}` }),
  },
  'a write to a draft that was frozen after immer had seen it': {
    run({ user }, { immer }) {
      if (immer.isDraft(user)) Object.seal(user).name = 'bob';
    },
    expects: refusesFrozenDraft,
  },
  'a deletion from a draft that was frozen after immer had seen it': {
    run({ user }, { immer }) {
      if (immer.isDraft(user)) delete Object.seal(user).name;
    },
    expects: refusesFrozenDraft,
  },
  'the methods that compare and combine Sets': {
    run({ set }) {
      const few = new Set([1, 2, -1]);
      const compare = () => [
        [set.union(few), set.intersection(few), set.difference(few), set.symmetricDifference(few), few.union(set)],
        [set.isSupersetOf(few), set.isSubsetOf(set), set.isDisjointFrom(few), few.isSubsetOf(set)],
      ];
      return [compare(), set.add(-1).size, compare(), set.delete(1), compare()];
    },
  },
  'getOrInsert() of a Map': {
    run({ map }) {
      map.getOrInsert(1, []).id += 1;
      map.getOrInsert('new', []).push(1);
      map.getOrInsertComputed(2, () => JSON.parse('')).id += 1;
      map.getOrInsertComputed({ id: 1 }, (key) => map.set(key, 'replaced') && [key.id]).push(2);
      map.delete(0);
      return map.getOrInsertComputed(-0, (key) => key);
    },
    expects: ({ format }) =>
      format === 1 ? { error: /^Method Map.prototype.getOrInsert called on incompatible receiver/ } : {},
  },
  'a write to an object that inherits from a draft': {
    run({ user, list }) {
      const options = Object.assign(Object.create(user), { name: 'bob' });
      return [options.name, options.address.city, Object.create(list).push(1)];
    },
    expects: ({ format }) =>
      format === 1
        ? {
            like: ({ user, list }) => [(user.name = 'bob'), 'Oslo', list.push(1)],
            warning:
              'state.user.name was changed by a write to an object that inherits it. ' +
              'Inherit from a copy() of the draft, or call upgrade().',
          }
        : {},
  },
  'a write through a proxy around a draft': {
    run({ user, list, dated }) {
      new Proxy(user, {}).name = 'bob';
      new Proxy(dated, { set: (...args) => Reflect.set(...args) }).at = 7;
      new Proxy(list, {}).push(1);
    },
  },
  'a field on the draft of a Map': {
    run(state, _, names) {
      state.archive.push(names.shift());
      state.map.ann = 7;
      return state.map.ann;
    },
    expects({ format, isSloppy }) {
      if (format === 1) return { error: `state.map ${NO_SPECIAL_FIELDS}` };
      if (format > 2) return { error: `state.map.ann ${ARE_NOT_STORED}` };
      if (!isSloppy) return { error: 'Cannot add property ann, object is not extensible' };
      return { like: (state) => void state.archive.push('ann'), warning: `state.map.ann ${ARE_NOT_STORED}` };
    },
  },
  'a field on the draft of an array': {
    run: ({ list }) => (list.ann = 7),
    expects: () => ({ error: 'state.list is an array, and cannot get the index or length ann. Use a Map.' }),
  },
  'a field on a new Set': {
    run: ({ archive }) => archive.push({ seen: Object.assign(new Set(), { ann: true }) }),
    expects: losesField('state.archive[0].seen.ann', ({ archive }) => archive.push({ seen: new Set() })),
  },
  'a field on a new array in a Map with an object as a key': {
    run: ({ map }) => void map.set({}, Object.assign([1], { ann: true })),
    expects: losesField('state.map[…].ann', ({ map }) => void map.set({}, [1])),
  },
  'a field on a stored date': {
    run: ({ dated }) => void (dated.at.zone = 'UTC'),
    expects: losesField('state.dated.at.zone', () => undefined),
  },
  'a field on a new array, after those of a match': {
    run: (state) => void (state.parts = Object.assign('a-b'.match(/(\w)-/), { ann: 1 })),
    expects: losesField('state.parts.ann', (state) => void (state.parts = ['a-', 'a'])),
  },
  'a field on a new array that a match would have too': {
    run: (state) => void (state.parts = Object.assign([1], { groups: ['ann'] })),
    expects: losesField('state.parts.groups', (state) => void (state.parts = [1])),
  },
  'a match with named groups and indices': {
    run: (state) => void (state.parts = /(?<first>\w)-/d.exec('a-b')),
    expects: () => ({
      like: (state) => void (state.parts = ['a-', 'a']),
      warning: `state.parts.indices ${ARE_NOT_STORED}`,
    }),
  },
  'a symbol as the name of a new field': {
    run: ({ archive }) => archive.push({ [Symbol.for('tag')]: 1 }),
    expects: () => ({
      like: ({ archive }) => archive.push({}),
      warning: 'state.archive[0] has a field that is not stored, since its name is Symbol(tag). Use a string.',
    }),
  },
  'a getter': {
    run(state) {
      state.room = {
        guests: [],
        get isFull() {
          return this.guests.length > 1;
        },
      };
    },
    expects: () => ({
      like: (state) => void (state.room = { guests: [], isFull: false }),
      warning:
        'state.room.isFull is a getter, but only its present value is stored. Compute that value in a function instead.',
    }),
  },
  'a table by class': { run: ({ dated }, { classes }) => classes.get(dated.at.constructor) },
  'copy()': {
    run(state, { copy }) {
      state.map.get(1).id = 'changed';
      const earlier = copy(state);
      state.map.clear();
      state.dated.at.setTime(6);
      earlier.list[0].id = 'only in the copy';
      state.archive.push(earlier, copy({ wrapped: state.set }), copy(1));
      return [Map.prototype.get.call(earlier.map, 2), Object.freeze(earlier.user)];
    },
  },
};

/**
 * The row of an idiom in which immer looks into a draft, starting at `path`. A minified build cannot. In format 1 it
 * then gets undefined, and the command acts as `minifiedInFormat1` says, or `inOlderImmer`.
 */
function readByImmer(path, { run, plain = run, inFormat1 = {}, minifiedInFormat1, inOlderImmer }) {
  const refusal =
    `${path} is a draft that this build of immer cannot read. Pass it through copy() of conclave/state-machine first. ` +
    "With NODE_ENV=production, require('immer') loads such a build.";
  function expects({ format, isMinified, immer }) {
    if (!isMinified) return { like: plain, ...(format === 1 && inFormat1) };
    const warning = `${refusal} ${REPLAY_ADVICE}`;
    if (format > 1) return { warning, error: refusal };
    return { warning, ...((immer !== 'immer' && inOlderImmer) || minifiedInFormat1) };
  }
  return { run, expects };
}

const READS_UNDEFINED = { error: /^Cannot read properties of undefined/ };

const IMMER = {
  'isDraft()': {
    run: (state, { immer }) => [state.user, state.map, state.set, state.list].every(immer.isDraft),
    expects: () => ({ like: () => true }),
  },
  'current()': readByImmer('state.map', {
    run({ map, set, list, archive }, { immer }) {
      archive.push(...[map, set, list].map(immer.current));
      map.clear();
      set.clear();
      list.length = 0;
    },
    plain(state) {
      state.archive.push(state.map, state.set, state.list);
      Object.assign(state, { map: new Map(), set: new Set(), list: [] });
    },
    minifiedInFormat1: {
      like: (state) =>
        void Object.assign(state, {
          map: new Map(),
          set: new Set(),
          list: [],
          archive: [undefined, undefined, undefined],
        }),
    },
  }),
  'original()': readByImmer('state.user', {
    run: ({ user }, { immer }) => immer.original(user),
    plain: ({ user }) => user,
    minifiedInFormat1: { like: () => undefined },
  }),
  'produce()': readByImmer('state.user', {
    run({ user, archive }, { immer }) {
      archive.push(immer.produce(user, (next) => void (next.address.city = 'Rome')));
    },
    inFormat1: {
      like: ({ user, archive }) => {
        user.address.city = 'Rome';
        archive.push(user);
      },
    },
    minifiedInFormat1: READS_UNDEFINED,
  }),
  'produce() on the whole state': readByImmer('state', {
    run(state, { immer }) {
      const next = immer.produce(state, ({ map, set, list }) => {
        map.get(1).id = 'changed';
        set.delete(1);
        list.pop();
      });
      Object.assign(state, next);
    },
    minifiedInFormat1: READS_UNDEFINED,
  }),
  'produce() with a filter and a spread': readByImmer('state.list', {
    run(state, { immer }) {
      const holder = immer.produce({ list: state.list }, (next) => {
        next.list = next.list.filter(({ id }) => id !== 1);
      });
      state.list = holder.list;
      state.archive.push(immer.produce(state, (next) => ({ ...next, archive: null })));
    },
    minifiedInFormat1: READS_UNDEFINED,
  }),
  'produceWithPatches()': readByImmer('state.user', {
    run: ({ user }, { immer }) => immer.produceWithPatches(user, (next) => void (next.name = 'bob')),
    minifiedInFormat1: READS_UNDEFINED,
  }),
  'applyPatches()': readByImmer('state.user', {
    run(state, { immer }) {
      state.user = immer.applyPatches(state.user, [{ op: 'add', path: ['roles', 0], value: { name: 'admin' } }]);
    },
    minifiedInFormat1: READS_UNDEFINED,
    inOlderImmer: { like: ({ user }) => void (user.roles[0] = { name: 'admin' }) },
  }),
  'createDraft()': readByImmer('state.user', {
    run({ user }, { immer }) {
      const next = immer.createDraft(user);
      next.roles.pop();
      return immer.finishDraft(next);
    },
    minifiedInFormat1: { error: /^Cannot (create proxy|read properties of undefined|convert undefined)/ },
  }),
  'a draft that produce() only passes on': {
    run: ({ user, archive }, { immer }) => archive.push(immer.produce({}, (next) => void (next.by = { user }))),
  },
  'produce() on a copy()': {
    run(state, { immer, copy }) {
      state.archive.push(immer.produce(copy(state.map), (next) => void (next.get(1).id = 'changed')));
    },
  },
};

const forEachRelease = (name) =>
  Object.entries(IMMER).map(([idiom, row]) => [`${name}: ${idiom}`, { ...row, immer: name }]);

const LIBRARIES = {
  'Redux Toolkit: a reducer': {
    run(state, { toolkit }) {
      const reducers = { move: (user, { payload }) => void (user.address.city = payload) };
      const { reducer, actions } = toolkit.createSlice({ name: 'user', initialState: {}, reducers });
      state.user = reducer(state.user, actions.move('Rome'));
    },
  },
  'Redux Toolkit: an entity adapter': {
    run(state, { toolkit }) {
      const adapter = toolkit.createEntityAdapter({ sortComparer: (one, other) => other.id - one.id });
      state.books = adapter.addOne(state.books, { id: 2, title: 'Paxos' });
      state.books = adapter.updateOne(state.books, { id: 1, changes: { title: 'Zab' } });
    },
  },
  'lodash: cloneDeep() and isEqual()': {
    run: (state, { lodash }) => [
      lodash.cloneDeep([state.map, state.set, state.list, state.dated]),
      [lodash.isEqual(state.map, new Map(state.map)), lodash.isEqual(state.set, new Set())],
    ],
    expects: actsInFormat1(({ list, dated }) => [
      [new Map(), new Set(), list, dated],
      [true, false],
    ]),
  },
  'lodash: merge(), set() and remove()': {
    run({ user, fields, list }, { lodash }) {
      lodash.merge(user, { address: { street: 'Storgata' }, roles: ['admin'] });
      lodash.set(fields, 'k1.tags[0]', 'new');
      return [lodash.remove(list, ({ id }) => id < 2), lodash.groupBy(list, ({ id }) => id % 2), lodash.size(fields)];
    },
  },
  rfdc: { run: (state, { rfdc }) => void state.archive.push(rfdc()({ ...state, archive: null })) },
  klona: { run: (state, { klona }) => void state.archive.push(klona([state.map, state.set, state.list, state.dated])) },
  'klona/full': {
    run({ map, set }, { klonaFull }) {
      const [entries, elements] = klonaFull([map, set]);
      entries.delete(1);
      return [Array.from(entries, ([key, { id }]) => key + id), elements.add(-1).size];
    },
  },
  'mutative: objects, arrays and a Map': {
    run(state, { mutative }) {
      return mutative.create({ user: state.user, map: state.map }, ({ user, map }) => {
        user.roles.push('admin');
        map.get(1).id = 'changed';
      });
    },
  },
  'mutative: a Set': {
    run: (state, { mutative }) => void (state.set = mutative.create(state.set, (set) => void set.add(-1))),
    expects({ format }) {
      if (format === 1) return { error: /^Method Set.prototype.difference called on incompatible receiver/ };
      return {
        error:
          'state.set[0] comes from a library that bypassed the methods of a Map or Set in the state. ' +
          'Pass it a copy() of conclave/state-machine.',
      };
    },
  },
  'mutative: the copy() of a Set': {
    run: (state, { mutative, copy }) => mutative.create(copy(state.set), (set) => void set.add(-1)),
  },
  cbor2: {
    run: ({ map, set, list, dated }, { cbor2 }) =>
      cbor2 === null ? null : cbor2.decode(cbor2.encode([map, set, list, dated.at])),
  },
  zod: {
    run(state, { zod: { z } }) {
      const record = z.object({ id: z.number() });
      const dated = z.object({ at: z.date() });
      const shape = { map: z.map(z.number(), record), set: z.set(z.number()), list: z.array(record), dated };
      return z.object({ ...shape, fields: z.record(z.string(), record) }).parse(state);
    },
  },
  'decimal.js: a string': {
    run: ({ user, list }, { Decimal }) => (user.total = Decimal.sum('0.1', '0.2', list.length).toString()),
  },
  'decimal.js: an instance': {
    run: ({ user }, { Decimal }) => void (user.total = new Decimal(1)),
    expects: ({ format }) => ({ error: `state.user.total is an instance of Decimal, which ${unsupportedIn(format)}` }),
  },
  xstate: {
    run(state, { xstate }) {
      const visit = xstate.assign({ roles: ({ context }) => [...context.roles, 'visitor'] });
      const states = { out: { on: { enter: { target: 'in', actions: visit } } }, in: {} };
      const machine = xstate.createMachine({ initial: 'out', states });
      const before = machine.resolveState({ value: 'out', context: state.user });
      const [{ value, context }] = xstate.transition(machine, before, { type: 'enter' });
      state.user = context;
      return value;
    },
  },
};

/** Each cache is cold, and `like` is what a replica with a warm one computes. */
const CLOCK_AND_CHANCE = {
  'cron-parser behind a cache, and this.random()': {
    isOnlyForCommands: true,
    fromFormat: 3,
    run(state, { cronParser, lodash }) {
      const parse = lodash.memoize((text) => cronParser.CronExpressionParser.parse(text, { tz: 'UTC' }));
      return [parse('0 9 * * *').next().toISOString(), this.random()];
    },
    expects: () => ({
      like() {
        return ['2030-01-01T09:00:00.000Z', this.random()];
      },
    }),
  },
  'luxon: a cached calendar, and the present time': {
    isOnlyForCommands: true,
    fromFormat: 4,
    run(state, { luxon: { DateTime }, lodash }) {
      const calendar = lodash.once(() => lodash.times(1_096, (day) => DateTime.utc(2030, 1, 1 + (day % 28))));
      return [calendar()[30].toISODate(), DateTime.now().toMillis() - this.now];
    },
    expects: () => ({ like: () => ['2030-01-03', 0] }),
  },
  'lodash: shuffle(), sample(), random() and now()': {
    isOnlyForCommands: true,
    fromFormat: 3,
    run(state, { lodash }) {
      state.list = lodash.shuffle(state.list);
      return [lodash.sample(state.list), lodash.random(1e9), lodash.now()];
    },
  },
  'nanoid: from this.random(), and the non-secure one': {
    isOnlyForCommands: true,
    fromFormat: 3,
    run(state, { nanoid: { customRandom, urlAlphabet }, insecureNanoid }) {
      const bytes = (length) => Uint8Array.from({ length }, () => this.random() * 256);
      state.user.ids = [customRandom(urlAlphabet, 21, bytes)(), insecureNanoid.nanoid()];
    },
  },
  'nanoid: a secure id that is not stored': { run: (state, { nanoid }) => nanoid.nanoid().length },
  'uuid: v4()': {
    fromFormat: 3,
    run: ({ user }, { uuid }) => (user.id = uuid.v4()),
    expects: () => ({ error: /^crypto\.randomUUID\(\) would give each replica another value/ }),
  },
  'uuid: v4() and v7() from this.random(), and v5()': {
    isOnlyForCommands: true,
    fromFormat: 3,
    run({ user }, { uuid }) {
      const bytes = () => Uint8Array.from({ length: 16 }, () => this.random() * 256);
      user.ids = [uuid.v4({ random: bytes() }), uuid.v7({ random: bytes() }), uuid.v5(user.name, uuid.v5.URL)];
    },
  },
};

export const ROWS = {
  ...LANGUAGE,
  ...Object.fromEntries(['immer', 'immer-pinned', 'immer-10'].flatMap(forEachRelease)),
  ...LIBRARIES,
  ...CLOCK_AND_CHANCE,
};
