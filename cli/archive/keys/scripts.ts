/**
 * The Lua scripts that compare and merge keys. Each call does a bounded amount of work, so a master's clients get their turns.
 * A member is a field of a hash, or a member of a set or sorted set.
 */
import type { Redis } from "ioredis";

/** A page has about 500 kB at most, because Lua copies it. `value` returns false for an absent member. That of a field, or of a member of a set, begins with its expiry or -1. */
const MEMBERS = `
local SCANS = { hash = 'HSCAN', set = 'SSCAN', zset = 'ZSCAN' }
local function pageSize(key, kind)
  local length = redis.call(({ hash = 'HLEN', set = 'SCARD', zset = 'ZCARD', list = 'LLEN', stream = 'XLEN' })[kind], key)
  return math.max(1, math.min(200, math.floor(500000 * length / (redis.call('MEMORY', 'USAGE', key, 'SAMPLES', 100) or 1))))
end
local function members(key, kind, cursor)
  local page, names = redis.call(SCANS[kind], key, cursor, 'COUNT', pageSize(key, kind)), {}
  for i = 1, #page[2], kind == 'set' and 1 or 2 do names[#names + 1] = page[2][i] end
  return page[1], names
end
local expires = { hash = true, set = true }
local function expiry(key, kind, name)
  local at = expires[kind] and (kind == 'set' and redis.pcall('SPEXPIRETIME', key, 'MEMBERS', 1, name) or redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, name))[1]
  expires[kind] = at
  return string.format('%.0f ', at or -1)
end
local function value(key, kind, name)
  if kind == 'set' then return redis.call('SISMEMBER', key, name) == 1 and expiry(key, kind, name) end
  if kind == 'zset' then return redis.call('ZSCORE', key, name) end
  local text = redis.call('HGET', key, name)
  return text and expiry(key, kind, name) .. text
end`;

/**
 * Returns the time, a row [type, expiry, bytes, digest] for each finished key, and the place at which the next call continues.
 * Two servers DUMP equal values differently, so the digest is a sum over the value's parts, in any order.
 * ARGV: a 1 for each key whose digest is wanted; the place. Redis 6.2 has no PEXPIRETIME.
 */
const STATES = `${MEMBERS}
local cursor, high, low, budget = ARGV[2], tonumber(ARGV[3]), tonumber(ARGV[4]), 3000
local function add(part)
  local hash = redis.sha1hex(part)
  high, low = (high + tonumber(hash:sub(1, 12), 16)) % 2^48, (low + tonumber(hash:sub(13, 24), 16)) % 2^48
  budget = budget - 1 - #part / 500
end
local function field(pairs, name) for i = 1, #pairs, 2 do if pairs[i] == name then return pairs[i + 1] end end end
local function addPage(key, kind)
  if SCANS[kind] then
    local following, names = members(key, kind, cursor)
    for _, name in ipairs(names) do add(#name .. ' ' .. name .. value(key, kind, name)) end
    return following
  elseif kind == 'string' then
    local part = redis.call('GETRANGE', key, cursor, cursor + 499999)
    add(cursor .. ' ' .. part)
    return #part == 500000 and tostring(cursor + 500000) or '0'
  elseif kind == 'list' then
    local size = pageSize(key, kind)
    local items = redis.call('LRANGE', key, cursor, cursor + size - 1)
    for i, item in ipairs(items) do add((cursor + i) .. ' ' .. item) end
    return #items == size and tostring(cursor + size) or '0'
  elseif kind == 'stream' then
    local size = pageSize(key, kind)
    local entries = redis.call('XRANGE', key, cursor == '0' and '-' or '(' .. cursor, '+', 'COUNT', size)
    for _, entry in ipairs(entries) do add(cjson.encode(entry)) end
    if #entries == size then return entries[size][1] end
    add(field(redis.call('XINFO', 'STREAM', key), 'last-generated-id'))
    for _, group in ipairs(redis.call('XINFO', 'GROUPS', key)) do
      local name = field(group, 'name')
      add(cjson.encode({ name, field(group, 'last-delivered-id'), redis.call('XPENDING', key, name) }))
    end
  elseif kind ~= 'none' then add(redis.call('DUMP', key)) end
  return '0'
end
local time, rows = redis.call('TIME'), {}
local now = time[1] * 1000 + math.floor(time[2] / 1000)
for i, key in ipairs(KEYS) do
  local kind, isWanted = redis.call('TYPE', key).ok, ARGV[1]:sub(i, i) == '1'
  repeat
    if budget <= 0 then return { now, rows, { cursor, high, low } } end
    if isWanted then cursor = addPage(key, kind) end
  until cursor == '0'
  if kind == 'none' then rows[i] = { kind, 0, 0, '' } else
    local at = redis.pcall('PEXPIRETIME', key)
    if type(at) ~= 'number' then at = redis.call('PTTL', key) at = at < 0 and at or at + now end
    local digest = isWanted and string.format('%x %x', high, low) or ''
    rows[i] = { kind, math.min(math.max(at, 0), 2^53 - 1), redis.call('MEMORY', 'USAGE', key, 'SAMPLES', 100), digest }
  end
  high, low = 0, 0
end
return { now, rows, { '0', 0, 0 } }`;

/** Returns the next cursor, and a page of members and of their values. ARGV: the type, the cursor. */
const PAGE = `${MEMBERS}
local cursor, names = members(KEYS[1], ARGV[1], ARGV[2])
local values = {}
for i, name in ipairs(names) do values[i] = value(KEYS[1], ARGV[1], name) end
return { cursor, names, values }`;

/** ARGV: the type, the members. */
const VALUES = `${MEMBERS}
local values = {}
for i = 2, #ARGV do values[i - 1] = value(KEYS[1], ARGV[1], ARGV[i]) end
return values`;

/**
 * Gives each member that is as after the period its former value. Returns the number of changes and of conflicts.
 * ARGV: the type; 1 to write; the key's expiry before and after; then each member, and its value before and after. Such a
 * value is empty if the member is absent, and otherwise begins with "=".
 */
const MERGE = `${MEMBERS}
local key, kind, writes, changes, conflicts = KEYS[1], ARGV[1], ARGV[2] == '1', 0, 0
local present = redis.call('TYPE', key).ok
local function change(...) if writes then redis.call(...) end end
local function put(name, former)
  if former == '' then return change(({ hash = 'HDEL', set = 'SREM', zset = 'ZREM' })[kind], key, name) end
  if kind == 'zset' then return change('ZADD', key, former:sub(2), name) end
  local at, text = former:match('^=(%S+) (.*)$')
  if kind == 'set' then
    change('SADD', key, name)
    if at ~= '-1' then return change('SPEXPIREAT', key, at, 'MEMBERS', 1, name) end
    return expiry(key, kind, name) ~= '-1 ' and change('SPERSIST', key, 'MEMBERS', 1, name)
  end
  change('HSET', key, name, text)
  if at ~= '-1' then change('HPEXPIREAT', key, at, 'FIELDS', 1, name) end
end
for i = 5, #ARGV, 3 do
  local found = present == kind and value(key, kind, ARGV[i])
  local now = found and '=' .. found or ''
  if now == ARGV[i + 2] and present == kind then put(ARGV[i], ARGV[i + 1]) changes = changes + 1
  elseif now ~= ARGV[i + 1] then conflicts = conflicts + 1 end
end
if ARGV[3] ~= ARGV[4] and present == kind and math.max(redis.call('PEXPIRETIME', key), 0) == tonumber(ARGV[4]) then
  -- An expiry in the past would delete the later writes too.
  if ARGV[3] ~= '0' and tonumber(ARGV[3]) <= (redis.call('TIME')[1] + 1) * 1000 then return { changes, conflicts + 1 } end
  if ARGV[3] == '0' then change('PERSIST', key) else change('PEXPIREAT', key, ARGV[3]) end
  changes = changes + 1
end
return { changes, conflicts }`;

/**
 * Keys with equal checksums have the same value and expiry. Equal keys can still differ in it, as their DUMPs do. A key that is
 * absent, or too large to be copied at once, has none.
 */
const CHECKSUMS = `
local checksums = {}
for i, key in ipairs(KEYS) do
  local bytes = redis.call('MEMORY', 'USAGE', key, 'SAMPLES', 100)
  checksums[i] = bytes and bytes <= 16384 and
    redis.sha1hex(string.format('%.0f ', redis.call('PEXPIRETIME', key)) .. (redis.call('DUMP', key) or ''))
end
return checksums`;

const EXISTS = "local r = {} for i, key in ipairs(KEYS) do r[i] = redis.call('EXISTS', key) end return r";
const DUMPS = "local r = {} for i, key in ipairs(KEYS) do r[i] = redis.call('DUMP', key) end return r";

const SCRIPTS = { STATES, PAGE, VALUES, MERGE, CHECKSUMS, EXISTS, DUMPS } as const;
export type Word = string | number | Buffer;

/** The strings of the reply are Buffers. */
export function runScript<T>(
  redis: Redis,
  name: keyof typeof SCRIPTS,
  keys: readonly Word[],
  words: readonly Word[] = [],
): Promise<T> {
  const defined = redis as unknown as Record<string, ((words: Word[]) => Promise<T>) | undefined>;
  if (defined[name] === undefined) redis.defineCommand(name, { lua: SCRIPTS[name] });
  return defined[`${name}Buffer`]?.([keys.length, ...keys, ...words]) as Promise<T>;
}
