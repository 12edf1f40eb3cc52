name: lockd
description: Hold a lock, a semaphore or a pool member of a lockd cluster until the job ends

inputs:
  name:
    description: Lock name, or a list such as `a,b:s` (b is shared). Set either `name` or `pool`.
  shared:
    description: "`true` acquires a shared (read) lock"
  semaphore:
    description: Allow up to this many holders
  pool:
    description: Acquire a member of this pool; `2/rigs` acquires two
  labels:
    description: Accept only members with these labels, separated by commas or white space
  even:
    description: "`true` prefers the least recently granted member"
  wait:
    description: Fail after waiting this long, such as `30m` or `0`. By default there is no limit.
  queue:
    description: "`fifo` (default), `newest` or `priority=N`"
  preempt:
    description: "`true` replaces the job that holds the lock"
  on-lost:
    description: "`kill` stops the running step if the lock is lost; with `warn` the job only fails at its end"
    default: kill
  owner:
    description: Keep the lock after the job for this owner, such as a workflow run, whose later jobs get it at once
  release:
    description: "`true` releases the lock of `owner` when this job ends"
  ttl:
    description: Lease, by default 30s or none with `owner`. The lock is free this long after the machine fails.
  max-hold:
    description: End the hold this long after the grant
  lock-delay:
    description: Block the lock this long after a cancel, a break, an expiry or `max-hold`
  note:
    description: Text that waiters see after the link to this run. The default names the workflow and the job.
  bundle:
    description: The text of a bundle from `lockctl cluster client`. It supplies `endpoints`, `ca`, `cert` and `key`.
  endpoints:
    description: Servers of the cluster, as HOST[:PORT],...
  namespace:
    description: Prefix of every name
  ca:
    description: CA certificate, as PEM text or a file name. It turns TLS on.
  cert:
    description: Client certificate, as PEM text or a file name
  key:
    description: Private key of `cert`, as PEM text or a file name
  access-key:
    description: Access key, for a client without a certificate
  lockctl:
    description: The lockctl program, as a path or a name on PATH
    default: lockctl
  job-status:
    description: Tells the post step whether the job was canceled. Leave it unset.
    default: ${{ job.status }}

outputs:
  token:
    description: The fencing token
  name:
    description: The acquired names or pool members, separated by commas
  slot:
    description: With `semaphore`, a number below the limit that no other holder has; one for each name

runs:
  using: node24
  main: main.mjs
  post: post.mjs
  post-if: always()
