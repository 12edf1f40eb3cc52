// The data of one run, as player.cpp writes it. Times are in microseconds, and a `TextNumber` is an index of `texts`.
type TextNumber = number;
type TermEntries = [first: number, last: number, term: number];

// `commit` is -1 while the server is down; the term, the vote and the log are then those on its disk.
type StateRow = [at: number, server: number, role: TextNumber, term: number, vote: TextNumber, commit: number,
  log: TermEntries[], snapshot: number, durable: number, clockJumps: number,
  overwritten: [first: number, last: number] | 0];

// `delay` is -1 if the message never arrives.
type MessageRow = [sent: number, delay: number, from: number, to: number, kind: TextNumber, details: TextNumber];

interface RunData {
  start: number;
  end: number;
  servers: string[];
  driftsPpm: number[];
  texts: string[];
  periods: [from: number, until: number][];
  states: StateRow[];
  messages: MessageRow[];
  notes: [at: number, text: string, isNotable: boolean][];
}

interface ServerState {
  at: number;
  role: string;
  term: number;
  vote: string;
  commit: number;
  log: TermEntries[];
  snapshot: number;
  durable: number;
  clockJumps: number;
  overwritten: StateRow[10];
}

interface Message {
  sent: number;
  arrived: number | null;
  from: number;
  to: number;
  kind: string;
  details: string;
}

// `isNotable` puts it into the list of events to jump to.
interface Change {
  at: number;
  text: string;
  isNotable: boolean;
}
