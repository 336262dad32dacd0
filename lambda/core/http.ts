export interface HttpRequest {
  readonly url: string;
  /** Header names are lowercase. */
  readonly headers: Readonly<Record<string, string>>;
  /** Sent unchanged. */
  readonly body: Uint8Array;
}

export type HttpResult =
  | {
      readonly kind: 'answered';
      readonly status: number;
      /** Header names are lowercase. */
      readonly headers: Readonly<Record<string, string>>;
      readonly text: string;
    }
  /** No response arrived. `reason` is a message for the user. */
  | { readonly kind: 'unreachable'; readonly reason: string };

/** Sends one POST and follows no redirect. */
export type Post = (request: HttpRequest) => Promise<HttpResult>;

/** Sends one GET and follows no redirect. */
export type Get = (request: Omit<HttpRequest, 'body'>) => Promise<HttpResult>;
