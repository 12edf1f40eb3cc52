"""Acquires and releases redis-py's Lock on request. harness.py describes the protocol."""
import sys

from redis import RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry
from redis.sentinel import Sentinel

name, lease_ms, *addresses = sys.argv[1:]
sentinels = [(host, int(port)) for host, port in (address.split(":") for address in addresses)]
# By default, redis-py retries a failed sentinel three times, for up to 14 s, before it tries the next one.
sentinel_options = {"socket_timeout": 1, "retry": Retry(NoBackoff(), 0)}
client = Sentinel(sentinels, sentinel_kwargs=sentinel_options, socket_timeout=1).master_for("mymaster")
lock = client.lock(name, timeout=int(lease_ms) / 1000)

for request in sys.stdin:
    try:
        if request == "acquire\n":
            done = lock.acquire(blocking=False)
        else:
            lock.release()
            done = True
        print("ok" if done else "busy", client.connection_pool.master_address, flush=True)
    except RedisError as error:
        print("error", repr(error), flush=True)
