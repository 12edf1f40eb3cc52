/** The program, and the variables that select the cluster, as they were in the main step. */
interface Client {
  program: string;
  cluster: Record<"LOCKD_ENDPOINTS" | "LOCKD_NS" | "LOCKCTL_CONFIG", string>;
}

interface Grant {
  client: Client;
  names: string[];
  token: number;
  ttl_ms?: number | null;
  slots?: Record<string, number>;
}

/** The start time distinguishes a process from a later one with the same PID. */
interface ProcessId {
  pid: number;
  started: number;
}

interface ProcessStatus extends ProcessId {
  name: string;
  parent: number;
  session: number;
}

interface Job {
  id: string;  // the runner's tracking id, or ""
  since: number;  // the start time of the main step
  variables: Record<string, string>;  // that all steps have, and no other job
}

/** What the main step tells the monitor. */
interface Watch {
  directory: string;
  job: Job;
  stopsJob: boolean;
  hasOwner: boolean;
}

/** What the main step leaves for the post step. */
interface State {
  variables: Record<string, string | undefined>;  // of lockctl, with the credentials
  directory: string;
  job: Job;
  ending: "release" | "release for owner" | "keep" | "leave";  // A second use leaves the hold of the first.
  monitor: ProcessId;
  waiter: ProcessId;
  grant: Grant;
}

/** How lockctl ended. `problem` explains a code other than 0. */
interface Result {
  code: number | null;
  output: string;
  problem: string;
}
