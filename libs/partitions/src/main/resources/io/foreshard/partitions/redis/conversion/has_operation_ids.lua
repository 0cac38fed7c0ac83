-- Returns whether release 0.6 has left an operation id for this item, or nil if that release was shut out.
return serves_release_06() and redis.call('EXISTS', 'fs:o:' .. ARGV[1] .. ':' .. ARGV[2])
