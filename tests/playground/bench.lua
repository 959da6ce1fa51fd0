-- Makes wrk send the writes of the playground's benchmark, with random printable characters as their text. The arguments are the
-- file of the key, and the length of that text.
local requests = {}

local function noise(size)
	local codes = {}
	for at = 1, size do codes[at] = math.random(32, 126) end
	return (string.char(unpack(codes)):gsub('["\\]', "\\%0"))
end

function init(args)
	local key = io.open(args[1])
	wrk.headers["X-Playground-Key"] = key and key:read()
	wrk.headers["Content-Type"] = "application/json"
	math.randomseed(tonumber(wrk.port))
	local size = tonumber(args[2])
	for index = 0, 16383 do
		local item = index % 64
		local path = string.format("/api/items/%xbe0c400-0000-4000-8000-%012d", item % 16, item)
		requests[index + 1] = wrk.format("PUT", path, nil, '{"description":"' .. noise(size) .. '"}')
	end
end

function request()
	return requests[math.random(#requests)]
end

function done(summary)
	local errors = summary.errors
	print(string.format('{"rate":%f,"errors":%d}', summary.requests * 1e6 / summary.duration,
		errors.connect + errors.read + errors.write + errors.status))
end
