/** The response of `api/event-links`. */
export interface EventLinks {
  readonly replay: string;
  readonly repair: string;
  /** The Logs Insights query for the event's attempts and duplicates. */
  readonly logsQuery: string;
  /** Absent if the stack has no dashboard, whose URL names the Region. */
  readonly logsUrl: string | undefined;
}
