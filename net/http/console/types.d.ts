// The fields of the HTTP API that the console reads. openapi.json describes all of them.

interface Holder {
  token: number; who: string; note: string; mode: string; limit?: number; account?: string;
  held_for_ms: number; left_ms: number | null; with: string[]; detached: boolean; entries: number;
  kept_for?: string; owner?: string;
}
interface Run {
  period_begins_ms: number; period_ends_ms: number; started_ms: number; duration_ms: number;
  state: string; code: number | null; attempt: number; token: number; who: string; rerun: boolean;
  reason?: "not_started" | "overlong"; stderr?: string; warning?: string;
}
interface Period { period_begins_ms: number; period_ends_ms: number; state: string; reason?: string }
interface Job {
  schedule: string; period_begins_ms: number; period_ends_ms: number; last_success_ms: number | null;
  result: Run | null; runs: Run[]; periods?: Period[]; grace_ms?: number; max_hold_ms?: number;
}
interface Pause { until_ms: number | null; reason: string; who: string; account?: string }
interface Member { pool: string; labels: Record<string, string>; drained: string | null; grants: number }
interface StatusRecord {
  state: string; code: number | null; value: string; writer: string; age_ms: number; warning?: string;
  left_ms: number | null;
}
interface Waiter { who: string; note: string; mode: string; with?: string[] }
interface Name {
  name: string; holders: Holder[]; holder_count: number; waiters: number;
  line?: Waiter[];
  blocked_for_ms: number | null; blocks?: {token: number; left_ms: number; broken: boolean}[];
  grace_period_ms?: number; record: StatusRecord | null;
  job?: Job; health?: "ok" | "late" | "overlong" | "failed"; due_ms?: number; late_ms?: number | null;
  pause?: Pause | null;
  failed_periods_ms?: number[]; refuses_former_schedule?: boolean;
  rerun?: {period_begins_ms: number; failed_or_missed: boolean; flags: string[]};
  member?: Member; pool_waiters?: number; pool_line?: Waiter[];
}
interface Found { names: Name[]; after: string | null; missing_groups: number[] }
interface Key {
  key?: string; key_base64?: string; value?: string; value_base64?: string;
  index: number; created: number; writes: number; left_ms: number | null; session: number | null;
}
interface AuditEntry {
  number: number; name: string; what: string; token: number | null; who: string; why: string;
  account: string | null; time_ms: number;
}
interface Audit { entries: AuditEntry[]; more: boolean; missing_groups: number[] }
interface Health {
  node: number; cluster_hex: string; leader: number; level: number; version: string;
  role: string; waiting_for: string; grace_left_ms: number;
  service: "grants" | "renews" | "none"; cause: string; reason: string;
}
interface Server {
  id: number; address: string; role: string; version: string; silent_for_ms: number; lag: number;
  installing: boolean; priority: number; term: number; match: number;
  caught_up: boolean; lost_entries: boolean; heard: boolean;
}
interface NameRange { first: string; end: string }
interface Group {
  group: number; leader: string; servers: number[]; names: NameRange[];
  sessions: number; locks: number; records: number;
}
interface Move { move: number; names: NameRange; from: number | null; to: number; phase: string }
interface Groups { groups: Group[]; moves: Move[] }
interface Caller { account: string | null; names: string[]; writable?: string[]; breakable?: string[] }
interface MetricHistory { interval_ms: number; points: ({age_ms: number} & Record<string, number | null>)[] }

// The console's own types.

type Content = Node | string | false | null | undefined | Content[];
type Attributes = Record<string, string | number | false | undefined>;
type Tone = "good" | "bad" | "warn" | "busy" | "plain";
type Fields = Record<string, string | number | null | undefined>;
/** The parts of a URL such as `#/locks/deploy/web?after=x`. */
interface Place { view: string; name: string; query: URLSearchParams }
/** `head` is displayed at once. `body` is loaded, and again at intervals. */
interface Page { title: string; head: Content; body: () => Promise<Content> }
/** What a dialog sends. `ifUnknown` says what may have happened without a reply; `typed` is the user's text. */
interface Change { send: () => Promise<unknown>; ifUnknown: string; typed?: string }
/** The unsaved values of a dialog's fields by id, and what the dialog was about when they were typed. */
interface Draft { subject: DOMStringMap; texts: Record<string, string> }
