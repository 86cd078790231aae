/** The subjects that are named after a topic. Serializers use them unless they are told otherwise. */
import type { SubjectPage } from '../../../service/routes/schema-routes.ts';
import { useAbilities } from '../../abilities.ts';
import { read } from '../../api.ts';
import { usePolled } from '../../components/polling.ts';
import { searchOf } from '../../state/route.ts';

/** Empty if the registry has no such subject. */
export type TopicSubjects = Readonly<Record<'key' | 'value', string>>;

/** `read` waits for them if they have not arrived yet. */
export function useTopicSubjects(topic: string): { subjects: TopicSubjects; read: () => Promise<TopicSubjects> } {
  const path = useAbilities().hasRegistry ? `/v1/schemas${searchOf({ topic })}` : null;
  const { value } = usePolled<SubjectPage>(path);
  const subjectsIn = (page: SubjectPage | null): TopicSubjects => {
    const find = (name: string): string => (page?.rows.some(({ subject }) => subject === name) === true ? name : '');
    return { key: find(`${topic}-key`), value: find(`${topic}-value`) };
  };
  return {
    subjects: subjectsIn(value),
    read: async () => subjectsIn(path === null ? null : (value ?? (await read<SubjectPage>(path, {})))),
  };
}
