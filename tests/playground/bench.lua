-- Makes wrk send the writes of the playground's benchmark. The argument is the file of the key.
local requests = {}

function init(args)
	local key = io.open(args[1])
	wrk.headers["X-Playground-Key"] = key and key:read()
	wrk.headers["Content-Type"] = "application/json"
	math.randomseed(tonumber(wrk.port))
	for item = 0, 63 do
		local path = string.format("/api/items/%xbe0c400-0000-4000-8000-%012d", item % 16, item)
		requests[item + 1] = wrk.format("PUT", path, nil, '{"description":"' .. string.rep("w", 64) .. '"}')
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
