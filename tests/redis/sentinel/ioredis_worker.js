// Acquires a lock with SET NX PX and releases it with a script on request. harness.py describes the protocol.
const { randomUUID } = require("node:crypto");
const { createInterface } = require("node:readline");
const Redis = require("ioredis");

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
const [name, leaseMs, ...addresses] = process.argv.slice(2);
const client = new Redis({
  name: "mymaster",
  sentinels: addresses.map((address) => address.split(":")).map(([host, port]) => ({ host, port: Number(port) })),
  socketTimeout: 1000,
  sentinelCommandTimeout: 1000,
});
client.on("error", (error) => console.error(error.message));

async function main() {
  let owner;
  for await (const request of createInterface({ input: process.stdin })) {
    try {
      let done;
      if (request === "acquire") {
        owner = randomUUID();
        done = await client.set(name, owner, "PX", leaseMs, "NX");
      } else {
        done = await client.eval(RELEASE, 1, name, owner);
      }
      console.log(done ? "ok" : "busy", client.stream.remoteAddress);
    } catch (error) {
      console.log("error", JSON.stringify(error.message));
    }
  }
  client.disconnect();
}

main();
