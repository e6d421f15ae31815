// Loads a server through @grpc/grpc-js, and fails if a watch on the same connection does not survive.
//
// Usage: node load.js PACKAGE_DIRECTORY TARGET [CA_FILE]
//
// Use the Node version that .ci/install-tools selects.

"use strict";

const { readFileSync } = require("node:fs");
const path = require("node:path");

const [packageDirectory, target, caFile] = process.argv.slice(2);
const grpc = require(path.resolve(packageDirectory));

// The timeout of a call that must succeed, in milliseconds.
const TIMEOUT = 60_000;

// Encodes a protobuf field of fewer than 128 bytes.
function field(number, value) {
  return Buffer.concat([Buffer.from([(number << 3) | 2, value.length]), Buffer.from(value)]);
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

const isUnimplemented = (error) => error.code === grpc.status.UNIMPLEMENTED;
const isCanceled = (error) => error.code === grpc.status.CANCELLED;
// etcd can also reset an expired call, or report it with one of these messages.
const isExpired = (error) =>
  error.code === grpc.status.DEADLINE_EXCEEDED ||
  isCanceled(error) ||
  ["context deadline exceeded", "etcdserver: request timed out"].includes(error.details);

const unchanged = (bytes) => bytes;
const key = field(1, "key");
const credentials = caFile ? grpc.credentials.createSsl(readFileSync(caFile)) : grpc.credentials.createInsecure();
// A retry would hide a lost call.
const client = new grpc.Client(target, credentials, { "grpc.enable_retries": 0, "grpc.enable_http_proxy": 0 });

// Starts a call. Its `done` promise rejects unless the status is OK or `isExpected` accepts the error.
function start(method, request, { timeout = TIMEOUT, isExpected = () => false } = {}) {
  let call;
  const done = new Promise((resolve, reject) => {
    const options = { deadline: Date.now() + timeout };
    // `setImmediate` moves the caller's next step out of this callback. If a call is canceled inside the callback,
    // Node can loop until memory runs out, with etcd as with ekd. Starting a call is unsafe too, because grpc-js
    // cancels it at once if its deadline has passed.
    const finish = (error) => setImmediate(!error || isExpected(error) ? resolve : reject, error);
    call = client.makeUnaryRequest(`/etcdserverpb.KV/${method}`, unchanged, unchanged, request, options, finish);
  });
  return { done, cancel: () => call.cancel() };
}

// Calls `action` with each number below `count`, from `workers` concurrent tasks.
async function repeat(count, workers, action) {
  let next = 0;
  const work = async () => {
    while (next < count) await action(next++);
  };
  await Promise.all(Array.from({ length: workers }, work));
}

function ordinaryCall(number) {
  return start(number % 10 ? "Range" : "Put", key).done;
}

async function unknownMethod() {
  const error = await start("Unknown", key, { isExpected: isUnimplemented }).done;
  if (!error) fail("an unknown method succeeded");
}

function shortDeadline(number) {
  return start(number % 2 ? "Range" : "Put", key, { timeout: 1 + (number % 10), isExpected: isExpired }).done;
}

// Cancels the calls as soon as Node has sent them, so that their replies are still on the way.
async function cancelNineOfTen() {
  const kept = start("Range", key);
  const canceled = Array.from({ length: 9 }, () => start("Range", key, { isExpected: isCanceled }));
  setImmediate(() => canceled.forEach((read) => read.cancel()));
  await Promise.all([kept, ...canceled].map((read) => read.done));
}

async function main() {
  console.log(`grpc-js ${require(path.resolve(packageDirectory, "package.json")).version}`);
  const watch = client.makeBidiStreamRequest("/etcdserverpb.Watch/Watch", unchanged, unchanged);
  watch.on("error", (error) => fail(`the watch failed: ${error.message}`));
  const responses = watch[Symbol.asyncIterator]();
  watch.write(field(1, field(1, "watched")));
  await responses.next();
  const phases = [
    [ordinaryCall, 3000, 100],
    [unknownMethod, 200, 50],
    [shortDeadline, 500, 20],
    [cancelNineOfTen, 30, 2],
  ];
  for (const [action, count, workers] of phases) {
    await repeat(count, workers, action);
    await start("Put", Buffer.concat([field(1, "watched"), field(2, action.name)])).done;
    const { value } = await responses.next();
    if (!value?.toString("latin1").endsWith(action.name)) fail(`the watch missed its event after ${action.name}`);
  }
}

main().then(
  () => process.exit(0),
  (error) => fail(error.message),
);
