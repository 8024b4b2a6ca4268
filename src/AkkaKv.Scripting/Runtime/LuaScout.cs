using AkkaKv.Protocol;
using AkkaKv.Scripting.Compatibility;

namespace AkkaKv.Scripting.Runtime;

/// <summary>A call at which a <see cref="LuaScout"/> is suspended.</summary>
/// <param name="Request">The command.</param>
/// <param name="UsesReply">False if the script drops the reply.</param>
/// <param name="RespVersion">The protocol in which it wants the reply.</param>
public sealed record ScoutedCall(OwnedRequestArguments Request, bool UsesReply, int RespVersion);

/// <summary>
/// Runs a script from one call to the next, to find out which calls it makes. It has a Lua state of its own, so other scripts can run while it is suspended.
/// </summary>
public sealed class LuaScout : IScriptHost, IDisposable
{
    private const int FirstKey = 3;

    private readonly LuaRuntime _lua;
    private readonly Func<bool> _mayCompute;
    private OwnedRequestArguments? _request;
    private byte[]? _reply;
    private int _respVersion = 2;
    private int _step;

    /// <summary>Creates the Lua state.</summary>
    /// <param name="createRuntime">Creates a state for scouts, with the given host.</param>
    /// <param name="mayCompute">Called regularly between two calls. If it returns false, the script ends.</param>
    public LuaScout(Func<IScriptHost, LuaRuntime> createRuntime, Func<bool> mayCompute)
    {
        _mayCompute = mayCompute;
        _lua = createRuntime(this);
    }

    /// <inheritdoc/>
    public bool ShortestDoubles { get; init; }

    /// <summary>The call that waits for its reply; null if the script has ended, or cannot be suspended where it is.</summary>
    public ScoutedCall? Pending { get; private set; }

    /// <summary>Runs a script up to its first call.</summary>
    /// <param name="source">A valid script or library, without its header.</param>
    /// <param name="function">The name of the library's function; null for a script.</param>
    /// <param name="request">The EVAL or FCALL.</param>
    /// <param name="keyCount">Its number of keys.</param>
    /// <param name="seed">The seed of <c>math.random</c>.</param>
    public void Start(ReadOnlyMemory<byte> source, string? function, in RequestArguments request, int keyCount, uint seed)
    {
        int body = _lua.Compile(CallStatementMarker.Mark(source), "@scout", out _);
        if (body != 0 && function is not null)
        {
            _lua.LoadLibrary(body, out IReadOnlyList<RegisteredFunction> functions);
            body = functions.FirstOrDefault(registered => registered.Name == function)?.Reference ?? 0;
        }

        if (body != 0)
        {
            _step = _lua.MakeSuspendable(body);
            _lua.SeedRandom(seed);
            TakeCall(function is null ? _lua.RunScript(_step, request, FirstKey, keyCount) : _lua.RunFunction(_step, request, FirstKey, keyCount));
        }
    }

    /// <summary>Answers <see cref="Pending"/>, and runs the script up to its next call.</summary>
    public void Resume(byte[] reply)
    {
        (_request, _reply) = (null, reply);
        TakeCall(_lua.RunFunction(_step, arguments: default, firstKey: 0, keyCount: 0));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Pending = null;
        _lua.Dispose();
    }

    ReadOnlySpan<byte> IScriptHost.Call(in RequestArguments request)
    {
        if (_reply is { } reply)
        {
            _reply = null;
            return reply;
        }

        _request = new OwnedRequestArguments(request);
        return "+OK\r\n"u8;
    }

    void IScriptHost.Log(int level, ReadOnlySpan<byte> message)
    {
        // The real run logs it.
    }

    void IScriptHost.SetReplication(int flags)
    {
        // A scout has no effects.
    }

    void IScriptHost.SetRespVersion(int version) => _respVersion = version;

    bool? IScriptHost.MayRun(in RequestArguments request) => true;

    string? IScriptHost.Tick() => _mayCompute() ? null : "ERR The scout computes for too long";

    private void TakeCall(ScriptResult result)
    {
        bool usesReply = result.Error is null && _lua.TakeBoolean();
        Pending = result.Error is null && _request is not null ? new ScoutedCall(_request, usesReply, _respVersion) : null;
    }
}
