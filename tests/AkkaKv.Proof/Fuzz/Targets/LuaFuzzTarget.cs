using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the Lua sandbox. Each script must finish or be stopped, stay within its memory limit, crash nothing, and leave the next script's globals unchanged.
/// </summary>
internal sealed class LuaFuzzTarget : IFuzzTarget, IScriptHost
{
    public const string TargetName = "lua";

    private const long MemoryMax = 32 * 1024 * 1024;
    private const int TicksMax = 50;

    /// <summary>The Lua state is recreated after this many scripts, because scripts may legitimately leave garbage.</summary>
    private const int ScriptsPerState = 200;

    private const string Check =
        """
        local names = {}
        for name in pairs(_G) do names[#names + 1] = tostring(name) end
        table.sort(names)
        return table.concat(names, ' ') .. tostring(string.rep('x', 3)) .. tostring(#tostring(pcall))
        """;

    private static readonly string[] Calls =
        ["string.rep('ab', 1e7)", "string.rep('a', -1)", "string.format('%99.99f', 1e308)", "string.format('%s %d %q', 'a', 1, 'b\\0c')",
            "string.find(('a'):rep(30), ('a?'):rep(5) .. 'b')",
            "string.gsub('abc', '%w', '%0%0')", "string.byte('abc', -10, 10)", "string.char(0, 255)", "table.concat({1, 2, 3}, ',', 1, 3)",
            "table.concat({}, 'x', 1, 1e9)", "unpack({}, 1, 1e7)",
            "select(-1, 1, 2)", "setmetatable({}, {__index = function(t, k) return t[k] end}).x", "setmetatable(_G, {})", "rawset(_G, 'x', 1)",
            "getmetatable('').__index", "loadstring('return 1')()",
            "loadstring(string.dump and 'x' or 'return ...')", "load(function() return nil end)", "coroutine.wrap(function() coroutine.yield(1) end)()",
            "pcall(error, {err = 'x'})", "pcall(pcall, pcall)",
            "xpcall(function() error('x') end, function(e) return e end)", "error(setmetatable({}, {__tostring = error}))", "collectgarbage('count')",
            "newproxy and newproxy(true)", "tostring(setmetatable({}, {__tostring = function() return 1 end}))",
            "redis.call('GET', 'k')", "redis.pcall('NOPE')", "redis.error_reply('x')", "redis.status_reply('y')", "redis.sha1hex('z')",
            "redis.log(redis.LOG_WARNING, 'w')", "redis.setresp(3)", "redis.call()", "redis.acl_check_cmd('GET', 'a')",
            "cjson.decode('[1,{\"a\":null}]')", "cjson.decode(('['):rep(1000))", "cjson.encode({1, 2, {a = 1}})", "cjson.encode({[1e9] = 1})",
            "cmsgpack.unpack('\\145\\1')", "cmsgpack.unpack('\\221\\255\\255\\255\\255')",
            "cmsgpack.pack({1, 'a', {b = 2}})", "struct.unpack('>I4', '\\0\\0\\0\\1')", "struct.pack('i99', 1)", "struct.unpack('s', 'abc')",
            "struct.size('!8bI')", "bit.band(1e18, 3)", "bit.tohex(-1, -8)", "bit.lshift(1, 99)",
            "math.random(0)", "math.random(1, 1e300)", "math.randomseed(0/0)", "os.clock()", "#KEYS + #ARGV", "tonumber('0x' .. ('f'):rep(40))",
            "tonumber('10', 36)", "1/0", "2^1024", "-(0/0)", "1e15 .. ''", "10 % 0"];

    private readonly string _globals;
    private LuaRuntime _lua = null!;
    private int _scripts = ScriptsPerState;
    private int _ticks;

    public LuaFuzzTarget()
    {
        Renew();
        _globals = Value(Check) ?? throw new InvalidOperationException("the script that looks at the globals does not run");
    }

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        [.. Calls, "function", "end", "if ", " then ", "while true do ", "for i = 1, 10 do ", "repeat until ", "local x = ", "return ", "...", "[[", "]]",
            "--[[", "\\x", "goto ", "::a::", "//", "~", "..", "#", "nil", "{}", "_G", "(", ")", "\0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        var text = new StringBuilder();
        for (int statements = random.Next(1, 5); statements > 0; statements--)
        {
            string call = Calls[random.Next(Calls.Length)];
            text.Append(random.Next(7) switch
            {
                0 => $"local a = {call}\n",
                1 => $"pcall(function() return {call} end)\n",
                2 => $"for i = 1, {random.Next(1, 100)} do local b = {call} end\n",
                3 => $"local t = setmetatable({{}}, {{__gc = function() {call.Split('(')[0]} = nil end, __index = function() return {call} end}}); "
                    + $"local c = t.x\n",
                4 => $"local co = coroutine.create(function(...) local d = {call}; coroutine.yield(d) end); coroutine.resume(co, 1); coroutine.resume(co)\n",
                5 => $"x{random.Next(3)} = {call}\n",
                _ => $"local e = tostring({call}) .. 'x'\n",
            });
        }
        return Encoding.Latin1.GetBytes(
            text.Append(random.Next(2) == 0 ? $"return {Calls[random.Next(Calls.Length)]}" : "return {1, 'a', {ok = 'x'}}").ToString());
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        if (++_scripts >= ScriptsPerState)
        {
            Renew();
        }

        Execute(input);
        if (_lua.UsedMemory > 2 * MemoryMax)
        {
            throw new FuzzFindingException($"the state takes {_lua.UsedMemory} bytes, the limit is {MemoryMax}");
        }

        if (Value(Check) is { } globals && globals != _globals)
        {
            throw new FuzzFindingException($"the globals were\n{_globals}\nand are\n{globals}");
        }
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Call(in RequestArguments request) => (request.Count % 5) switch
    {
        0 => "*2\r\n$1\r\na\r\n:1\r\n"u8,
        1 => "$-1\r\n"u8,
        2 => "-ERR no such thing\r\n"u8,
        3 => "+OK\r\n"u8,
        _ => "%1\r\n+a\r\n,1.5\r\n"u8,
    };

    /// <inheritdoc/>
    public void Log(int level, ReadOnlySpan<byte> message)
    {
    }

    /// <inheritdoc/>
    public void SetRespVersion(int version)
    {
    }

    /// <inheritdoc/>
    public void SetReplication(int flags)
    {
    }

    /// <inheritdoc/>
    public bool? MayRun(in RequestArguments request) => request.Count > 1 ? true : null;

    /// <inheritdoc/>
    public string? Tick() => ++_ticks > TicksMax ? "ERR the script was ended" : null;

    /// <inheritdoc/>
    public void Dispose() => _lua.Dispose();

    private void Renew()
    {
        _lua?.Dispose();
        _lua = new LuaRuntime(this, "7.0.15", 0x0007000f) { MemoryLimit = MemoryMax };
        _scripts = 0;
    }

    private string? Value(string script) => Execute(Encoding.Latin1.GetBytes(script));

    /// <summary>Runs a Lua script and returns its reply; null if it does not compile or ends with an error.</summary>
    private string? Execute(byte[] script)
    {
        _ticks = 0;
        int reference = _lua.Compile(script, "@user_script", out _);
        if (reference == 0)
        {
            return null;
        }

        var request = new RequestBuilder();
        foreach (string word in (string[])["EVAL", "", "1", "key", "argument"])
        {
            request.Add(Encoding.Latin1.GetBytes(word));
        }

        ScriptResult result = _lua.RunScript(reference, request.Build(), firstKey: 3, keyCount: 1);
        _lua.Release(reference);
        if (result.Error is not null)
        {
            _lua.DropValue();
            return null;
        }
        var output = new OutputBuffer();
        _lua.WriteValue(new ReplyWriter(output), scriptRespVersion: 2);
        return Encoding.Latin1.GetString(output.ToArray());
    }
}
