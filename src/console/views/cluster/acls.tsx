/** The access control lists, and what applies to clients that they do not mention. */
import type { JSX } from 'preact';
import type { AccessControl, Acl } from '../../../index.ts';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { usePageOf } from '../../components/paging.ts';
import { usePolled } from '../../components/polling.ts';
import { SearchField } from '../../components/search.tsx';
import { Facts } from '../../components/view.tsx';
import { useQuery } from '../../location.ts';

export function Acls(): JSX.Element {
  const find = (useQuery()['find'] ?? '').toLowerCase();
  const { value: access, failure } = usePolled<AccessControl>('/v1/acls');
  const found = access?.acls.filter((acl) => Object.values(acl).some((text) => text.toLowerCase().includes(find)));
  const list = usePageOf(found, failure);
  if (access?.isEnabled === false) {
    return (
      <p class="panel none">
        Authorization is off, so every client may do everything. To turn it on, start with{' '}
        <code>conclave up --super-users admin</code>.
      </p>
    );
  }
  return (
    <div class="panel">
      <div class="toolbar" role="search">
        <SearchField name="Find ACLs" />
      </div>
      {access !== null && (
        <Facts
          facts={[
            ['Super users', <Name text={access.superUsers.join(', ') || 'none'} />],
            [
              'Resources without an ACL',
              access.allowsEveryoneIfNoAclFound ? 'open to everyone' : 'only for super users',
            ],
          ]}
        />
      )}
      <Listing
        noun="ACLs"
        list={list}
        none={find === '' ? 'There are no ACLs. Add some with kafka-acls or an admin client.' : 'No ACL matches.'}
        keyOf={(acl) => JSON.stringify(acl)}
        columns={[
          { name: 'resource', share: 40, cell: resourceOf },
          { name: 'principal', share: 35, cell: principalOf },
          { name: 'operation', share: 25, cell: operationOf },
        ]}
      />
    </div>
  );
}

function resourceOf({ resourceType, resourceName, patternType }: Acl): JSX.Element {
  return (
    <div class="with-remark">
      <span class="soft">{resourceType}</span> <Name text={resourceName} />{' '}
      {patternType === 'PREFIXED' && <span class="badge">prefix</span>}
    </div>
  );
}

function principalOf({ principal, host }: Acl): JSX.Element {
  return (
    <div class="with-remark">
      <Name text={principal} /> {host !== '*' && <span class="remark name">from {host}</span>}
    </div>
  );
}

function operationOf({ permissionType, operation }: Acl): JSX.Element {
  return (
    <div class="with-remark">
      <span class={permissionType === 'DENY' ? 'bad' : 'good'}>{permissionType}</span> <span>{operation}</span>
    </div>
  );
}
