/** The first view: where clients connect, what needs attention, and the beginning of the topics, groups and brokers. */
import type { JSX } from 'preact';
import type { GroupRow, TopicRow } from '../../service/routes/browse-routes.ts';
import { useAbilities } from '../abilities.ts';
import { CopyButton } from '../components/copy-button.tsx';
import { useServedPage, type Paged } from '../components/paging.ts';
import { Panel } from '../components/panel.tsx';
import { ViewHead } from '../components/view.tsx';
import { plural } from '../state/numbers.ts';
import { hashOf, type View } from '../state/route.ts';
import { usePageState } from '../store.ts';
import { Findings } from './clients/findings.tsx';
import { Brokers } from './cluster/brokers.tsx';
import { RegisterBroker } from './cluster/register-broker.tsx';
import { GroupList } from './groups/groups.tsx';
import { CreateTopic } from './topics/create-topic.tsx';
import { REGISTRY_TOPIC, TopicList } from './topics/topics.tsx';

const ROWS = 10;

export function Overview(): JSX.Element {
  const { brokers } = useAbilities();
  const topics = useServedPage<TopicRow>('/v1/browse/topics', {}, { term: 'topics', size: ROWS });
  const groups = useServedPage<GroupRow>('/v1/browse/groups', {}, { term: 'groups', size: ROWS });
  const isEmpty = topics.page?.rows.every(({ name }) => name === REGISTRY_TOPIC) === true && topics.number === 1;
  return (
    <>
      <div class="hidden">
        <ViewHead title="Overview" />
      </div>
      <Addresses />
      {brokers > 0 && <Findings isBrief />}
      {isEmpty && groups.page?.total === 0 ? (
        <FirstSteps />
      ) : (
        <div class="halves">
          <Panel title="Topics" aside={<All view="topics" noun="topic" list={topics} />}>
            <TopicList list={topics} isBrief />
          </Panel>
          <Panel title="Groups" aside={<All view="groups" noun="group" list={groups} />}>
            <GroupList list={groups} />
          </Panel>
        </div>
      )}
      <Brokers isBrief />
    </>
  );
}

function All({ view, noun, list }: { view: View; noun: string; list: Paged<unknown> }): JSX.Element | null {
  return list.page === null ? null : <a href={hashOf({ view })}>{plural(list.page.total, noun)} →</a>;
}

function Addresses(): JSX.Element | null {
  const { dashboard } = usePageState();
  if (dashboard === null) return null;
  const { bootstrapServers, schemaRegistryUrl, engine } = dashboard;
  return (
    <section class="panel addresses" aria-label="Addresses">
      {bootstrapServers.length > 0 ? (
        <Address name="Bootstrap servers" what="the bootstrap servers" text={bootstrapServers.join(',')} />
      ) : (
        <p>
          <strong>No broker runs here,</strong> so Kafka clients cannot connect.{' '}
          {engine === null ? (
            <>
              To get some, start with <code>conclave up --brokers 3</code>.
            </>
          ) : (
            'With the engine etcd, Conclave keeps only metadata.'
          )}
        </p>
      )}
      {schemaRegistryUrl !== null && (
        <Address name="Schema registry" what="the URL of the schema registry" text={schemaRegistryUrl} />
      )}
    </section>
  );
}

function Address({ name, what, text }: Readonly<Record<'name' | 'what' | 'text', string>>): JSX.Element {
  return (
    <div class="address">
      <h2>{name}</h2>
      <code>
        {text.split(/(?<=,)/).map((part) => (
          <span key={part}>{part}</span>
        ))}
      </code>
      <CopyButton text={text} what={what} />
    </div>
  );
}

function FirstSteps(): JSX.Element {
  const { mayChange, brokers } = useAbilities();
  const hasNoBroker = usePageState().dashboard?.metadata?.brokers === 0;
  const command = `echo hello | conclave topic produce greetings --url ${location.origin}`;
  return (
    <Panel title="This cluster has no topics yet">
      <ul class="steps">
        {brokers > 0 && (
          <li>
            <h3>Connect your program</h3>
            <p>Give any Kafka client the bootstrap servers above. Its topics, groups and errors will appear here.</p>
          </li>
        )}
        {mayChange && (
          <li>
            <h3>Start on this page</h3>
            <p>
              {hasNoBroker ? 'Register a broker, and create a topic' : 'Create a topic'}
              {brokers > 0 && ', and write a message to it'}.
            </p>
            <div class="actions">
              {hasNoBroker && <RegisterBroker />}
              <CreateTopic />
            </div>
          </li>
        )}
        {mayChange && brokers > 0 && (
          <li>
            <h3>Start in a terminal</h3>
            <code>{command}</code>
            <CopyButton text={command} what="the command" />
          </li>
        )}
      </ul>
    </Panel>
  );
}
