/**
 * The message groups of FIFO queues. A failing message holds back its group, so no tenant may share a group with another,
 * or with a source without tenants. A group can be any text, so tenants' groups are set apart by a reserved prefix.
 */

import { sha256Hex } from '../inbox/inbox-key.ts';
import { fairGroupOf } from './fair-group.ts';

const TENANT_PREFIX = 'oncehook:tenant:';

/** A group ID that is hashed, because SQS limits it to 128 characters from a restricted set. */
export const hashedGroupOf = (group: string, tenant: string | undefined): string =>
  tenant === undefined ? sha256Hex(group) : `${TENANT_PREFIX}${sha256Hex(JSON.stringify([tenant, group]))}`;

/** The group ID in a target of `publish`. Without a tenant, it is the group itself wherever that is possible. */
export const publishedGroupOf = (group: string, tenant: string | undefined): string =>
  tenant === undefined && !group.startsWith(TENANT_PREFIX) ? fairGroupOf(group) : hashedGroupOf(group, tenant);
