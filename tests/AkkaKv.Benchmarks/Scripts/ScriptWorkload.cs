using System.Security.Cryptography;
using System.Text;

namespace AkkaKv.Benchmarks.Scripts;

/// <summary>One row of <see cref="ScriptBenchmark"/>.</summary>
/// <param name="Name">The row's name.</param>
/// <param name="Setup">Commands that prepare an empty server; they are not measured.</param>
/// <param name="Requests">The measured requests.</param>
/// <param name="Operations">The number by which their time is divided.</param>
internal sealed record ScriptWorkload(string Name, string[][] Setup, byte[][][] Requests, int Operations)
{
    private const int CallsPerScript = 2000;
    private const int Clients = 100;

    private const string FixedWindow =
        """
        local used = redis.call('INCRBY', KEYS[1], ARGV[2])
        if used == tonumber(ARGV[2]) then redis.call('PEXPIRE', KEYS[1], 60000) end
        return {math.max(0, 10 - used), redis.call('PTTL', KEYS[1])}
        """;

    private const string TokenBucket =
        """
        local now, cost, capacity, per_second = tonumber(ARGV[1]), tonumber(ARGV[2]), 10, 5
        local bucket = redis.call('HMGET', KEYS[1], 'tokens', 'at')
        local tokens = math.min(capacity, (tonumber(bucket[1]) or capacity) + math.max(0, now - (tonumber(bucket[2]) or now)) * per_second / 1000)
        local allowed = tokens >= cost
        if allowed then tokens = tokens - cost end
        redis.call('HSET', KEYS[1], 'tokens', tokens, 'at', now)
        redis.call('PEXPIRE', KEYS[1], math.ceil(capacity / per_second * 2000))
        return {allowed and 1 or 0, math.floor(tokens), allowed and 0 or math.ceil((cost - tokens) / per_second * 1000)}
        """;

    private const string SlidingWindow =
        """
        local now, window, limit = tonumber(ARGV[1]), 1000, 8
        redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', '(' .. now - window)
        local used = redis.call('ZCARD', KEYS[1])
        if used >= limit then return {0, tonumber(redis.call('ZRANGE', KEYS[1], 0, 0, 'WITHSCORES')[2]) + window - now} end
        redis.call('ZADD', KEYS[1], now, now .. ':' .. used)
        redis.call('PEXPIRE', KEYS[1], window)
        return {1, limit - used - 1}
        """;

    private const string ListJobs =
        """
        local found = {}
        for _, job in ipairs(redis.call('ZRANGE', KEYS[1], 0, 99)) do
          local colon = string.find(job, ':', 1, true)
          table.insert(found, string.format('%s/%d', string.sub(job, 1, colon - 1), math.floor(tonumber(string.sub(job, colon + 1)) / 10)))
        end
        return found
        """;

    private static readonly string[] Statements =
    [
        "x=s..s", "x='k:'..i", "x=tostring(i)", "x=tonumber('123')", "x=math.floor(i/3)", "x=math.max(i,3)", "x=math.random(100)",
        "x=string.format('%s:%d',s,i)", "x=string.format('%.2f',i/3)", "x=string.sub(s,2,5)", "x=string.byte(s,3)", "x=string.len(s)",
        "x=string.find(s,':',1,true)", "x=string.match(s,'%d+')", "x=string.gsub(s,':','_')", "for w in string.gmatch(s,'[^:]+') do end",
        "table.insert(t,i)", "table.insert(t,i) table.remove(t)", "x=table.concat({s,i,s},':')", "x=unpack({1,2,3})",
        "for k,v in ipairs({1,2,3}) do end", "for k,v in pairs({a=1,b=2}) do end", "pcall(type,i)", "x=bit.band(bit.lshift(i,3),255)",
        "x=cjson.decode(cjson.encode({id=i,name=s}))", "x=cmsgpack.unpack(cmsgpack.pack({i,s}))", "x=struct.unpack('>I4',struct.pack('>I4',i))",
        "x=redis.sha1hex(s)", "x=redis.call('get',s)", "x=x+i*2%7",
    ];

    /// <summary>A command and the reply that shows that the requests have done their work.</summary>
    public (string Command, string Reply)? Check { get; init; }

    /// <summary>Loops that each repeat one statement.</summary>
    public static IEnumerable<ScriptWorkload> Functions() => Statements.Select(statement =>
        Repeat($"`{statement}`", $"local t,x,s={{}},0,'user:123:session' for i=1,{CallsPerScript} do {statement} end", 40, _ => ["0"]) with
        {
            Operations = 40 * CallsPerScript,
        });

    /// <summary>Three kinds of rate limiter, and a script that mostly handles strings.</summary>
    public static IEnumerable<ScriptWorkload> Applications()
    {
        static string[] Limited(int i) => ["1", $"limit:{i % Clients}", $"{1_700_000_000_000 + i}", "1"];
        yield return Repeat("request to a rate limiter: fixed window", FixedWindow, 4000, Limited);
        yield return Repeat("request to a rate limiter: token bucket", TokenBucket, 4000, Limited);
        yield return Repeat("request to a rate limiter: sliding window", SlidingWindow, 4000, Limited);
        var listing = Repeat("list of 100 jobs", ListJobs, 200, _ => ["1", "jobs"]);
        string[] addJobs = ["ZADD", "jobs", .. Enumerable.Range(1, 100).SelectMany(i => (string[])[$"{i}", $"mail:{i}"])];
        yield return listing with { Setup = [.. listing.Setup, addJobs] };
    }

    private static ScriptWorkload Repeat(string name, string script, int count, Func<int, string[]> arguments)
    {
        var digest = Convert.ToHexStringLower(SHA1.HashData(Encoding.ASCII.GetBytes(script)));
        byte[][] Request(int i) => [.. ((string[])["EVALSHA", digest, .. arguments(i)]).Select(Encoding.ASCII.GetBytes)];
        return new ScriptWorkload(name, [["SCRIPT", "LOAD", script]], [.. Enumerable.Range(0, count).Select(Request)], count);
    }
}
