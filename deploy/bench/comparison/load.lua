-- The wrk script of deploy/bench/compare, for one wrk thread.
-- Arguments: body template, text that a correct response contains, number of keys, run ID, padding length,
-- requests per second (0 for no limit).
-- The template takes a key, the run ID and a counter, which make every written value unique, and random padding.
local ffi = require("ffi")
ffi.cdef([[
  typedef struct { long seconds, nanos; } timespec;
  int clock_gettime(int clock, timespec *time);
]])
local CLOCK_MONOTONIC, POOL_BYTES, BACKLOG_MILLIS = 1, 100000, 200
local template, expected, keys, run_id, padding, pool, worker
local sent = 0
succeeded = 0 -- global, so that done() can read it from the worker thread

function setup(thread)
  worker = thread
end

-- Returns a function that gives the milliseconds until the next request is due.
local function pacer(rate)
  local time, due = ffi.new("timespec"), nil
  return function()
    ffi.C.clock_gettime(CLOCK_MONOTONIC, time)
    local now = tonumber(time.seconds) * 1e3 + tonumber(time.nanos) / 1e6
    due = math.max(due or now, now - BACKLOG_MILLIS) + 1e3 / rate
    return math.max(0, math.floor(due - now))
  end
end

function init(args)
  template, expected, keys, run_id = args[1], args[2], tonumber(args[3]), tonumber(args[4])
  padding = tonumber(args[5])
  math.randomseed(run_id)
  local letters = {}
  for i = 1, POOL_BYTES + padding do
    letters[i] = string.char(math.random(0, 1) * 32 + math.random(65, 90))
  end
  pool = table.concat(letters)
  if tonumber(args[6]) > 0 then
    delay = pacer(tonumber(args[6])) -- wrk calls this global before each request
  end
end

function request()
  sent = sent + 1
  local start = math.random(POOL_BYTES)
  local body = template:format(math.random(keys) - 1, run_id, sent, pool:sub(start, start + padding - 1))
  return wrk.format("POST", nil, nil, body)
end

function response(status, _, body)
  if status == 200 and body:find(expected, 1, true) then
    succeeded = succeeded + 1
  end
end

function done(summary, latency)
  local correct, socket = worker:get("succeeded"), summary.errors
  local errors = summary.requests - correct + socket.connect + socket.read + socket.write + socket.timeout
  print(string.format('{"succeeded": %d, "errors": %d, "micros": %d, "p50": %d, "p99": %d}',
    correct, errors, summary.duration, latency:percentile(50), latency:percentile(99)))
end
