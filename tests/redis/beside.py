#!/usr/bin/env python3
"""Sends the same random commands to lockd --redis and to Redis, and reports the replies that differ.

beside.py LOCKD_PORT REDIS_PORT [SEED [COMMANDS]]     both on 127.0.0.1; all their keys are deleted
Exit code: 0 if all replies match, 1 otherwise. Each difference is printed with the earlier commands on its keys.
"""
import random
import sys

import redis

KEYS = ["a", "b", "c", "d", "e"]
TEXTS = ["", "x", "y", "z", "xyz", "10", "-3", "2.5", "1e2", "one two", "\r\n", "é"]
NUMBERS = ["0", "1", "2", "-1", "-2", "7", "100", "9223372036854775807", "x", "1.5", ""]
SCORES = ["0", "1", "2", "-1.5", "3.25", "inf", "-inf", "1e3", "nan", "x", "+2"]
BOUNDS = ["-inf", "+inf", "(1", "(2", "1", "2", "-1.5", "x", "(inf"]
LEXICAL = ["-", "+", "[x", "(x", "[y", "(z", "x"]

# In a template, an upper-case word is replaced by a value from its list: `WORD?` by zero or one, `WORD*` by up to
# two, and `WORD+` by one to three. Other words are literal.
KINDS = {
    "KEY": KEYS, "TEXT": TEXTS, "NUMBER": NUMBERS, "SCORE": SCORES, "BOUND": BOUNDS, "LEXICAL": LEXICAL,
    "SIDE": ["left", "right", "LEFT", "up"],
    "WHERE": ["before", "after", "beside"],
    "ENDING": ["nx", "xx", "get", "keepttl", "ex 100", "px 100000", "exat 4000000000"],
    "EXPIRING": ["nx", "xx", "gt", "lt"],
    "ADDING": ["nx", "xx", "gt", "lt", "ch", "incr"],
    "RANGING": ["withscores", "limit 0 1", "limit 1 2", "limit 1 -1", "rev", "bylex", "byscore"],
    "LIMIT": ["limit 0 1", "limit 1 2", "limit 1 -1", "withscores", "rev"],
    "PATTERN": ["*", "x*", "?", "[xy]", "[^x]", "\\*", "a", "b*"],
    "TTL": ["100", "100", "1000", "0", "-5", "x"],
    "PLACE": ["0", "1", "2", "-1", "-2", "-100", "100", "x"],
}
COMMANDS = """
get KEY|set KEY TEXT ENDING*|setnx KEY TEXT|setex KEY TTL TEXT|psetex KEY 100000 TEXT|getset KEY TEXT
getdel KEY|getex KEY|getex KEY persist|getex KEY ex TTL|mget KEY+|mset KEY TEXT KEY TEXT|msetnx KEY TEXT KEY TEXT
append KEY TEXT|strlen KEY|incr KEY|decr KEY|incrby KEY NUMBER|decrby KEY NUMBER|incrbyfloat KEY SCORE
getrange KEY PLACE PLACE
hget KEY TEXT|hmget KEY TEXT+|hset KEY TEXT TEXT|hset KEY TEXT TEXT TEXT TEXT|hset KEY TEXT TEXT TEXT|hmset KEY TEXT TEXT
hsetnx KEY TEXT TEXT|hdel KEY TEXT+|hexists KEY TEXT|hincrby KEY TEXT NUMBER|hincrbyfloat KEY TEXT SCORE|hgetall KEY
hkeys KEY|hvals KEY|hlen KEY|hstrlen KEY TEXT|hscan KEY 0|hscan KEY 0 match PATTERN count 10
lpush KEY TEXT+|rpush KEY TEXT+|lpushx KEY TEXT|rpushx KEY TEXT|lpop KEY|rpop KEY|lpop KEY PLACE|rpop KEY PLACE|llen KEY
lrange KEY PLACE PLACE|lindex KEY PLACE|lrem KEY PLACE TEXT|ltrim KEY PLACE PLACE|lset KEY PLACE TEXT
linsert KEY WHERE TEXT TEXT|lmove KEY KEY SIDE SIDE|rpoplpush KEY KEY
sadd KEY TEXT+|srem KEY TEXT+|sismember KEY TEXT|smismember KEY TEXT+|smembers KEY|scard KEY|smove KEY KEY TEXT
sunion KEY+|sinter KEY+|sdiff KEY+|sunionstore KEY KEY+|sinterstore KEY KEY+|sdiffstore KEY KEY+|sscan KEY 0
zadd KEY ADDING* SCORE TEXT|zadd KEY SCORE TEXT SCORE TEXT|zincrby KEY SCORE TEXT|zrem KEY TEXT+|zcard KEY
zscore KEY TEXT|zmscore KEY TEXT+|zrank KEY TEXT|zrevrank KEY TEXT|zcount KEY BOUND BOUND
zrange KEY PLACE PLACE RANGING*|zrange KEY BOUND BOUND byscore RANGING?
zrevrange KEY PLACE PLACE|zrevrange KEY PLACE PLACE withscores|zrangebyscore KEY BOUND BOUND LIMIT*
zrevrangebyscore KEY BOUND BOUND LIMIT?
zremrangebyrank KEY PLACE PLACE|zremrangebyscore KEY BOUND BOUND|zpopmin KEY|zpopmax KEY
zpopmin KEY PLACE|zpopmax KEY PLACE|zscan KEY 0
del KEY+|unlink KEY|exists KEY+|type KEY|expire KEY TTL|expire KEY TTL EXPIRING|pexpire KEY 100000|expireat KEY 4000000000
copy KEY KEY|copy KEY KEY replace|touch KEY+|setrange KEY PLACE TEXT|lmpop 2 KEY KEY SIDE|lmpop 1 KEY SIDE count PLACE
zunionstore KEY 2 KEY KEY|zinterstore KEY 2 KEY KEY weights 2 -1|zunion 2 KEY KEY aggregate max withscores|zinter 1 KEY
ttl KEY|expiretime KEY|persist KEY|rename KEY KEY|renamenx KEY KEY|keys PATTERN|scan 0|scan 0 match PATTERN|dbsize
zadd equal 0 TEXT 0 TEXT|zlexcount equal LEXICAL LEXICAL|zrange equal LEXICAL LEXICAL bylex LIMIT?
zrangebylex equal LEXICAL LEXICAL LIMIT?|zrevrangebylex equal LEXICAL LEXICAL|zremrangebylex equal LEXICAL LEXICAL
set KEY TEXT ex 0|set KEY TEXT px x|set KEY|get|hset KEY TEXT|zadd KEY|lpush KEY|nothing KEY TEXT
"""
UNORDERED = {"hkeys", "hvals", "smembers", "sunion", "sinter", "sdiff", "keys"}
SCANS = {"scan", "sscan", "hscan", "zscan"}


# Lua expressions that use the libraries of Redis. Their results are compared as strings.
EXPRESSIONS = """
cjson.encode({1, 2.5, 'a/b', true, {x = cjson.null}})|cjson.encode({})|cjson.encode({[1] = 1, [3] = 3})|cjson.encode({[100] = 1})
cjson.encode({a = {b = {1e15, 0.1, -0}}})|cjson.encode('\\n\\0\\127é')|cjson.encode(print)|cjson.encode(0/0)|cjson.encode({[true] = 1})
cjson.decode('{"a": [1, {"b": "\\\\u00e9"}], "c": null}').a[2].b|tostring(cjson.decode('null'))|cjson.decode('[1, 2')
cjson.decode('{"a": 12345678901234}').a|tostring(cjson.decode('[null]')[1] == cjson.null)|#cjson.decode('[1, 2, 3]')
cmsgpack.pack(1, -1, 127, 128, -33, 65536, -70000, 5e9, 2.5, 0.1)|cmsgpack.pack('x', string.rep('y', 40), string.rep('z', 300))
cmsgpack.pack({1, 2, {}}, true, false, nil)|cmsgpack.pack({a = {1}})|cmsgpack.unpack(cmsgpack.pack({1, {b = 'c'}}))[2].b
select('#', cmsgpack.unpack(cmsgpack.pack(1, 2, 3)))|cmsgpack.unpack('\\146')|cmsgpack.pack()
struct.pack('>I2hbLc0', 1, -2, 3, 4, 'five')|struct.pack('<!4bi', 1, 2)|struct.pack('Lc0', 4, 'four')|struct.size('!8bL')
table.concat({struct.unpack('<Lc0', struct.pack('<Lc0', 3, 'abcd'))}, ' ')|struct.unpack('d', struct.pack('d', 1.5))
table.concat({struct.unpack('>hBs', '\\255\\254\\255xyz\\0rest')}, ' ')|struct.unpack('I', 'x')|struct.pack('q', 1)
bit.band(0xff, 0x1f0)|bit.bor(1, 2, 4)|bit.bxor(-1, 1)|bit.lshift(1, 31)|bit.rshift(-1, 28)|bit.arshift(-16, 2)|bit.tohex(-1)
bit.tohex(255, 4)|bit.tohex(255, -2)|bit.bswap(0x01020304)|bit.rol(0x80000001, 1)|bit.ror(1, 1)|bit.tobit(4294967295)|bit.bnot(0)
redis.sha1hex('x')|redis.call('time')[3]|type(redis.call('zscore', 'equal', 'none'))|redis.call('blpop', 'none', 1)
"""


def expand(rng, template):
    words = []
    for word in template.split(" "):
        name = word.rstrip("?*+")
        if name not in KINDS:
            words.append(word)
            continue
        least, most = {"?": (0, 1), "*": (0, 2), "+": (1, 3)}.get(word[-1], (1, 1))
        count = rng.randint(least, most)
        for one in rng.sample(KINDS[name], count):
            words += one.split(" ") if name in ("ENDING", "RANGING", "LIMIT") else [one]
    return words


def reply_to(connection, words):
    connection.send_command(*words)
    try:
        reply = connection.read_response()
    except redis.ResponseError:
        return "a failure"  # if a command has several errors, each server may report a different one
    name = words[0]
    if name in UNORDERED and isinstance(reply, list):
        return sorted(reply)
    if name in SCANS and isinstance(reply, list):
        items = reply[1]
        pairs = [items] if name in ("scan", "sscan") else [list(zip(items[::2], items[1::2]))]
        return [reply[0], sorted(pairs[0])]
    if name == "hgetall" and isinstance(reply, list):
        return sorted(zip(reply[::2], reply[1::2]))
    # The clock may advance to the next second between the two requests.
    if name in ("ttl", "expiretime") and isinstance(reply, int) and reply > 0:
        return round(reply, -1) if name == "ttl" else reply // 100
    return reply


def main():
    ports = [int(port) for port in sys.argv[1:3]]
    seed = int(sys.argv[3]) if len(sys.argv) > 3 else 1
    count = int(sys.argv[4]) if len(sys.argv) > 4 else 10_000
    ours, theirs = (redis.Connection(host="127.0.0.1", port=port) for port in ports)
    for connection in (ours, theirs):
        reply_to(connection, ["flushall"])
    rng = random.Random(seed)
    templates = [one for line in COMMANDS.split("\n") for one in line.split("|") if one]
    before, differences = [], 0
    for expression in (one for line in EXPRESSIONS.split("\n") for one in line.split("|") if one):
        words = ["eval", f"return tostring({expression})", "0"]
        mine, its = reply_to(ours, words), reply_to(theirs, words)
        if mine != its:
            differences += 1
            print(f"{expression}\n  lockd: {mine!r}\n  Redis: {its!r}")
    for number in range(count):
        if rng.random() < 0.01:
            words = ["del", *KEYS]
        else:
            words = expand(rng, rng.choice(templates))
        mine, its = reply_to(ours, words), reply_to(theirs, words)
        before.append((words, its))
        if mine == its:
            continue
        differences += 1
        touched = set(words) & set(KEYS)
        history = [one for one in before[:-1] if touched & set(one[0])][-6:]
        for past, reply in history:
            print(f"  {' '.join(map(repr, past))} -> {reply!r}")
        print(f"{number}: {' '.join(map(repr, words))}\n  lockd: {mine!r}\n  Redis: {its!r}")
        if differences == 10:
            break
        for connection in (ours, theirs):
            reply_to(connection, ["flushall"])
    print(f"seed {seed}: {number + 1} commands, {differences} differences")
    return 1 if differences else 0


sys.exit(main())
