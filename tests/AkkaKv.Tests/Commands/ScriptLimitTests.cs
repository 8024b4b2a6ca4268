using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

/// <summary>What holds a script back: the checks while it runs, the memory limit and the sandbox.</summary>
public sealed class ScriptLimitTests : IScriptHost, IDisposable
{
    private const string Killed = "ERR killed";
    private const long MemoryMax = 4 << 20;

    private readonly LuaRuntime _lua;
    private int _ticksLeft = int.MaxValue;

    public ScriptLimitTests() => _lua = new LuaRuntime(this, "7.0.15", 0x07000f) { MemoryLimit = MemoryMax };

    public void Dispose() => _lua.Dispose();

    [Theory]
    [InlineData("while true do end")]
    [InlineData("repeat until false")]
    [InlineData("for i = 1, math.huge do end")]
    [InlineData("for _ in os.clock do end")]
    [InlineData("local function f() return f() end f()")]
    [InlineData("local t = setmetatable({}, {__index = function(t, n) return n > 80 and 1 or t[n + 1] + t[n + 1] end}) return t[1]")]
    [InlineData("while true do pcall(function() while true do end end) end")]
    [InlineData("xpcall(function() while true do end end, function() while true do end end) while true do end")]
    [InlineData("while true do coroutine.resume(coroutine.create(function() while true do end end)) end")]
    [InlineData("local f = loadstring('local f, n = ... if n < 80 then f(f, n + 1) f(f, n + 1) end') f(f, 1)")]
    [InlineData("local s = 'local s, n = ... if n < 80 then loadstring(s)(s, n + 1) loadstring(s)(s, n + 1) end' loadstring(s)(s, 1)")]
    [InlineData("local __passes_left, __tick = 1, type while true do __passes_left = 1 end")]
    [InlineData("table.insert({}, -1e15, 1)")]
    [InlineData("load(os.clock)")]
    [InlineData("table.concat(setmetatable({}, {__index = function() while true do end end}), '', '1', '1')")]
    public void An_endless_script_can_be_killed_and_the_next_one_runs(string script)
    {
        _ticksLeft = 3;
        Assert.Equal(Killed, Run(script));
        _ticksLeft = int.MaxValue;
        Assert.Equal(":50005000\r\n", Run("local sum = 0 for i = 1, 10000 do sum = sum + i end return sum"));
    }

    [Theory]
    [InlineData("local s = 'x' for i = 1, 30 do s = s .. s end")]
    [InlineData("local s = 'x' for i = 1, 30 do s = string.format('%s%s', s, s) end")]
    [InlineData("local s = 'x' for i = 1, 30 do s = table.concat({s, s}) end")]
    [InlineData("return string.rep('x', 1e12)")]
    [InlineData("local s = ('x'):rep(1e6) return #{s:upper(), s:lower(), s:reverse(), s:sub(2), s:sub(3)}")]
    [InlineData("return #{string.match(('x'):rep(1e6), '(((((.*)))))')}")]
    [InlineData("local t = {} for i = 1, 1e7 do table.insert(t, i) end")]
    public void Library_functions_keep_to_the_memory_limit(string script)
    {
        Assert.Equal("ERR not enough memory", Run(script));
        Assert.InRange(_lua.Allocator.PeakBytes, 0, 2 * MemoryMax);
        Assert.Equal(":1000000\r\n", Run("return #string.rep('x', 1e6)"));
    }

    [Fact]
    public void Garbage_does_not_count_towards_the_memory_limit() =>
        Assert.Equal(":1500003\r\n", Run("local s, x = ('x'):rep(1.5e6) for i = 1, 100 do x = nil x = s .. i end return #x"));

    [Theory]
    [InlineData("__string.sub = nil", "nonexistent global variable")]
    [InlineData("return __globals", "nonexistent global variable")]
    [InlineData("return __functions", "nonexistent global variable")]
    [InlineData("return __strings", "nonexistent global variable")]
    [InlineData("return __raw_metatable", "nonexistent global variable")]
    [InlineData("string.sub = nil", "readonly table")]
    [InlineData("tonumber = nil", "readonly table")]
    [InlineData("table.insert(redis, 1)", "readonly table")]
    [InlineData("table.insert(_G, 1, 1)", "readonly table")]
    public void A_script_cannot_reach_the_tables_behind_the_sandbox(string script, string error) => Assert.Contains(error, Run(script));

    [Fact]
    public void Unpack_gives_more_values_than_Lua_5_1_does() => Assert.Equal(":100000\r\n", Run("return select('#', unpack({}, 1, 100000))"));

    [Theory]
    [InlineData("table.concat(setmetatable({'a'}, {__index = function(_, i) return i end}), ',', '1', 3) == 'a,2,3'")]
    [InlineData("table.concat(setmetatable({}, {__index = {'a', 'b'}}), nil, nil, '2') == 'ab'")]
    [InlineData("string.find('abc', '[', '100') == nil")]
    [InlineData("string.match('abc', '%', '5') == nil")]
    [InlineData("select('#', select('9223372036854775807', 1)) == 0")]
    [InlineData("string.sub('abc', 2, '9223372036854775807') == 'bc'")]
    public void A_call_with_a_string_for_a_position_succeeds_as_in_the_first_release(string condition) => Assert.Equal(":1\r\n", Run($"return {condition}"));

    [Theory]
    [InlineData("math.max('9', '10') == 10")]
    [InlineData("math.min('9', '10', 11) == 9")]
    [InlineData("math.max(0, '-1.5') == 0")]
    [InlineData("math.min('+inf', '5') == 5 and math.max(5, '-inf') == 5 and math.floor('inf') == math.huge")]
    [InlineData("math.min(setmetatable({2}, {__lt = function(a, b) return a[1] < b[1] end}), {1})[1] == 1")]
    [InlineData("math.min('3') == 3")]
    [InlineData("math.max('b', 'c', 'a') == 'c' and math.min('b', 'a') == 'a' and math.max(true)")]
    public void The_largest_and_the_smallest_of_strings_are_found_by_their_numbers(string condition) => Assert.Equal(":1\r\n", Run($"return {condition}"));

    [Theory]
    [InlineData("math.max(1, 'x')", "bad argument #2 to 'max' (number expected, got string)")]
    [InlineData("math.min()", "bad argument #1 to 'min' (number expected, got no value)")]
    [InlineData("table.concat(setmetatable({}, {__index = {'a'}}), '', 1, 1)", "invalid value (nil) at index 1")]
    [InlineData("table.concat({'a'}, '', '1', '2')", "invalid value (nil) at index 2")]
    [InlineData("string.find('abc', '[', 100)", "malformed pattern")]
    [InlineData("string.find('abc', '[', '4')", "malformed pattern")]
    public void Similar_calls_fail_as_in_Redis(string script, string error) => Assert.Contains(error, Run(script));

    [Theory]
    [InlineData("local a, b = 'x', 'y' return a .. ':' .. b .. a", "x:yx")]
    [InlineData("local a, b = 'x', 2 return a .. b .. 'z'", "x2z")]
    [InlineData("local a = 1 return (function(b) return a .. b end)('y')", "1y")]
    [InlineData("local a = 'x' return a .. '\\65' .. [[b]] .. '\"'", "xAb\"")]
    [InlineData("local a, __strings = 'x', 1 return a .. __strings", "x1")]
    [InlineData("local a, t = 'x', setmetatable({}, {__concat = function() return 1 end}) return a .. a .. t", "x1")]
    [InlineData("local a, t = 'x', setmetatable({}, getmetatable('')) return select(2, pcall(function() return a\n..\nt end))",
        "user_script:3: attempt to concatenate upvalue 't' (a table value)")]
    public void Concatenation_of_local_variables_treats_each_type_as_Lua_5_1_does(string script, string text) =>
        Assert.Equal($"${text.Length}\r\n{text}\r\n", Run(script));

    [Fact]
    public void Common_library_functions_allocate_no_managed_memory()
    {
        const string body = "local t = {} table.insert(t, 'k' .. i .. i / 3) redis.call('get', table.concat(t, ':'):sub(2):upper()) "
            + "t = {string.format('%s %5d %.2f', i, i, i), tostring(i), tonumber('1.5'), string.find('a:b', ':'), string.match('a1', '%d'), "
            + "bit.tohex(math.floor(i)), cmsgpack.unpack(cmsgpack.pack(i)), struct.pack('>I4', i)}";
        int reference = _lua.Compile(Encoding.ASCII.GetBytes($"for i = 1, 10000 do {body} end"), "@user_script", out string? error);
        Assert.Null(error);
        var request = new RequestBuilder();
        request.Add("EVAL"u8);

        // The reply is not written, because its buffer would come from a pool that other tests empty.
        long allocated = ManagedAllocationMeter.TakenBy(() =>
        {
            Assert.Null(_lua.RunScript(reference, request.Build(), firstKey: 1, keyCount: 0).Error);
        });

        Assert.InRange(allocated, 0, 1_000);
    }

    [Fact]
    public void The_bundled_Lua_is_not_tried_on_a_Linux_without_the_functions_of_glibc()
    {
        Assert.Equal("liblua-5.4.so.0", NativeLuaLoader.Candidates(isLinux: true, _ => false)[0]);
        Assert.DoesNotContain("lua54", NativeLuaLoader.Candidates(isLinux: true, symbol => symbol != "__longjmp_chk"));
        Assert.Equal("lua54", NativeLuaLoader.Candidates(isLinux: true, _ => true)[0]);
        Assert.Equal("lua54", NativeLuaLoader.Candidates(isLinux: false, _ => false)[0]);
    }

    ReadOnlySpan<byte> IScriptHost.Call(in RequestArguments request) => "+OK\r\n"u8;

    string? IScriptHost.Tick() => --_ticksLeft < 0 ? Killed : null;

    bool? IScriptHost.MayRun(in RequestArguments request) => throw new NotSupportedException();

    void IScriptHost.Log(int level, ReadOnlySpan<byte> message) => throw new NotSupportedException();

    void IScriptHost.SetRespVersion(int version) => throw new NotSupportedException();

    void IScriptHost.SetReplication(int flags) => throw new NotSupportedException();

    /// <summary>Returns the script's error, or its reply in RESP.</summary>
    private string Run(string script)
    {
        int reference = _lua.Compile(Encoding.ASCII.GetBytes(script), "@user_script", out string? error);
        Assert.Null(error);
        var request = new RequestBuilder();
        request.Add("EVAL"u8);
        if (_lua.RunScript(reference, request.Build(), firstKey: 1, keyCount: 0).Error is { } failure)
        {
            return failure;
        }

        var output = new OutputBuffer();
        _lua.WriteValue(new ReplyWriter(output), scriptRespVersion: 2);
        return Encoding.ASCII.GetString(output.ToArray());
    }
}
