/** Clerk's events, with every field that `@clerk/backend` declares as required. */
import type { SampleEvent } from '../../engine/sample.ts';

const EMAIL = 'lighthouse@harbour-tools.example';
const PERSON = { first_name: 'Wren', last_name: 'Keeper', image_url: 'https://img.example/user', has_image: false };

const event =
  <Type extends string, Data>(type: Type, data: (sample: SampleEvent) => Data) =>
  (sample: SampleEvent) => ({
    object: 'event' as const,
    type,
    data: data(sample),
    event_attributes: { http_request: { client_ip: '192.0.2.1', user_agent: 'oncehook-send' } },
    instance_id: 'ins_sample',
    timestamp: sample.now,
  });

const user = ({ now }: SampleEvent) => ({
  object: 'user' as const,
  id: 'user_sample',
  external_id: null,
  username: null,
  ...PERSON,
  primary_email_address_id: 'idn_sample',
  primary_phone_number_id: null,
  primary_web3_wallet_id: null,
  email_addresses: [
    {
      object: 'email_address' as const,
      id: 'idn_sample',
      email_address: EMAIL,
      verification: { status: 'verified' as const, strategy: 'email_code', attempts: 1, expire_at: null },
      linked_to: [],
    },
  ],
  phone_numbers: [],
  web3_wallets: [],
  external_accounts: [],
  enterprise_accounts: [],
  organization_memberships: null,
  public_metadata: {},
  private_metadata: {},
  unsafe_metadata: {},
  password_enabled: true,
  password_last_updated_at: null,
  two_factor_enabled: false,
  totp_enabled: false,
  backup_code_enabled: false,
  banned: false,
  locked: false,
  deprovisioned: false,
  lockout_expires_in_seconds: null,
  verification_attempts_remaining: 100,
  create_organization_enabled: true,
  create_organizations_limit: null,
  delete_self_enabled: true,
  legal_accepted_at: null,
  locale: null,
  timezone: null,
  last_sign_in_at: null,
  last_active_at: now,
  created_at: now,
  updated_at: now,
});

const organization = ({ now }: SampleEvent) => ({
  object: 'organization' as const,
  id: 'org_sample',
  name: 'Harbour Tools',
  slug: 'harbour-tools',
  has_image: false,
  max_allowed_memberships: 5,
  admin_delete_enabled: true,
  public_metadata: {},
  private_metadata: {},
  created_by: 'user_sample',
  created_at: now,
  updated_at: now,
});

const membership = (sample: SampleEvent) => ({
  object: 'organization_membership' as const,
  id: 'orgmem_sample',
  role: 'org:admin',
  permissions: [],
  public_metadata: {},
  organization: organization(sample),
  public_user_data: { user_id: 'user_sample', identifier: EMAIL, ...PERSON },
  created_at: sample.now,
  updated_at: sample.now,
});

const deleted = (object: string, id: string) => () => ({ object, id, deleted: true });

export const CLERK = {
  'user.created': event('user.created', user),
  'user.updated': event('user.updated', user),
  'user.deleted': event('user.deleted', deleted('user', 'user_sample')),
  'organization.created': event('organization.created', organization),
  'organization.updated': event('organization.updated', organization),
  'organization.deleted': event('organization.deleted', deleted('organization', 'org_sample')),
  'organizationMembership.created': event('organizationMembership.created', membership),
  'organizationMembership.updated': event('organizationMembership.updated', membership),
  'organizationMembership.deleted': event('organizationMembership.deleted', membership),
};
