/** ListGroups: the groups that this broker coordinates, as far as the client may describe them. */
import { listGroups } from '../../protocol/schemas/groups.ts';
import { isListedBy } from './shared/brokers.ts';
import { callGroups, stateOf } from './shared/groups.ts';
import { allowEveryone, defineHandler, topLevelError } from './shared/handler.ts';

export const listGroupsHandler = defineHandler({
  api: listGroups,
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle({ broker, access, request, respond }) {
    const hasState = filterOf(request.statesFilter.map((state) => state.trim()));
    const hasType = filterOf(request.typesFilter);
    callGroups(broker, 'list', [], (errorCode, found) => {
      const groups = (found ?? [])
        .filter(({ groupId }) => isListedBy(broker, groupId, 'group'))
        .filter(({ groupId }) => access.mayDescribe('Cluster') || access.mayDescribe('Group', groupId))
        .map((group) => ({
          groupId: group.groupId,
          protocolType: group.protocolType,
          groupState: stateOf(group),
          groupType: group.type ?? 'classic',
        }))
        .filter(({ groupState, groupType }) => hasState(groupState) && hasType(groupType));
      respond({ errorCode, groups });
    });
  },
});

/** As in Kafka, the filter is case-insensitive, and an empty filter matches everything. */
function filterOf(values: readonly string[]): (value: string) => boolean {
  const wanted = new Set(values.map((each) => each.toLowerCase()));
  return (value) => wanted.size === 0 || wanted.has(value.toLowerCase());
}
