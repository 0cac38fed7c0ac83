-- ARGV: how long a marker is kept (ms), then for each key the state (32 digits), '1' if the home is closing
for i, key in ipairs(KEYS) do
  invalidate(key, ARGV[2 * i], ARGV[2 * i + 1] == '1', ARGV[1])
end
require_primary()
return 1
