return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}
----
return os.time()
----
return {type(os.clock()), os.clock() <= os.clock()}
----
os.clock = 1
----
redis.log(9, 'x')
----
return {tostring(cjson.decode_array_with_array_mt()), cjson.encode(cjson.decode('[[]]'))}
----
cjson.decode_array_with_array_mt(true) local t = cjson.decode('{"a":[[],[1],{}]}') cjson.decode_array_with_array_mt(false) return {cjson.encode(t), next(getmetatable(t.a))}
----
return cjson.encode(setmetatable({1, 2, x = 3}, {__is_cjson_array = true}))
----
return cjson.encode(setmetatable({}, {__is_cjson_array = false}))
----
return {redis.call('blpop', 'none', 0), redis.call('brpop', 'none', 0), redis.call('bzpopmin', 'none', 0), redis.call('bzpopmax', 'none', 0)}
----
return {redis.call('blmove', 'none', 'other', 'left', 'right', 0), redis.call('brpoplpush', 'none', 'other', 0)}
----
redis.call('rpush', 'list', 'a', 'b', 'c', 'd') return {redis.call('blpop', 'none', 'list', 0), redis.call('blmove', 'list', 'other', 'left', 'right', 0)}
----
redis.call('zadd', 'sorted', 1, 'a', 2, 'b') return redis.call('bzpopmax', 'sorted', 0)
----
return {type(redis.call('wait', 5, 0)), #redis.call('waitaof', 0, 5, 0)}
----
return redis.call('blpop', 'none', '1e300')
----
return redis.call('wait', 5, '9223372036854775807')
