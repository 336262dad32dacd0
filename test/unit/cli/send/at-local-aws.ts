import { decodeLocalState } from '../../../../cli/local-state.ts';
import type { HttpResult } from '../../../../lambda/core/http.ts';
import { anOperator, createPostman } from '../an-operator.ts';
import { createStateFile } from '../state-file.ts';

/** What a running one says of itself; nothing here reads its file. */
export const LOCAL = createStateFile({ apiUrl: 'http://127.0.0.1:3000' });
LOCAL.remove();

export const readLocalState = () => decodeLocalState(JSON.stringify(LOCAL.content));

/** Somebody beside a local AWS that gives these answers. */
export function atLocalAws(...answers: readonly HttpResult[]) {
  const { sent, post } = createPostman(...answers);
  return { sent, ...anOperator({ post, readLocalState }) };
}

export const SEND = ['send', 'stripe', 'invoice.paid'] as const;
