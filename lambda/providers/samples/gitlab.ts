import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const project = {
  id: 7003,
  name: 'tide-table',
  path_with_namespace: 'harbour-tools/tide-table',
  default_branch: 'main',
};

const push: BuildSample = ({ iso }) => ({
  object_kind: 'push',
  event_name: 'push',
  before: '0'.repeat(39).concat('1'),
  after: 'a1'.repeat(20),
  ref: 'refs/heads/main',
  user_username: 'wren-k',
  project_id: project.id,
  project,
  commits: [{ id: 'a1'.repeat(20), message: 'Read the tide gauge once a minute', timestamp: iso }],
  total_commits_count: 1,
});

/** A minimal body for any other type. A type such as `merge_request.open` is split into a kind and an action. */
const other: BuildSample = ({ type }) => {
  const [kind, action] = type.split('.');
  return { object_kind: kind, project, ...(action === undefined ? {} : { object_attributes: { action } }) };
};

export const samples: ProviderSamples = {
  isPartial: true,
  types: { push },
  generic: other,
};
