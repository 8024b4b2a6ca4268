using System.Text;
using AkkaKv.Commands.Parameters;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Commands.Scripts;

/// <summary>A script that was seen before.</summary>
/// <param name="Name">Its digest's digits.</param>
/// <param name="Reference">Stands for the compiled script.</param>
/// <param name="Flags">What it says about itself.</param>
/// <param name="Source">Its text.</param>
internal sealed record CachedScript(string Name, int Reference, ScriptFlags Flags, byte[] Source)
{
    /// <summary>What an entry takes beside the text; an estimate.</summary>
    private const int EntryBytes = 160;

    /// <summary>What its text and its place in the cache take.</summary>
    public int Bytes => Source.Length + EntryBytes;

    /// <summary>Whether the replicas know it, too.</summary>
    public bool IsShared { get; set; }

    /// <summary>Whether it has to be watched while it runs.</summary>
    public required bool MayTakeLong { get; init; }

    /// <summary>The digest's digits as requests have them.</summary>
    public byte[] Digits { get; } = Encoding.ASCII.GetBytes(Name);
}

/// <summary>
/// The scripts of EVAL, compiled, until SCRIPT FLUSH: as in Redis 7.0 none is ever forgotten for another one. Their state of Lua is made when it is needed first.
/// </summary>
internal sealed class ScriptCache(IScriptHost host, ServerSettings settings)
{
    private readonly Dictionary<ScriptDigest, CachedScript> _scripts = [];
    private LuaRuntime? _lua;
    private CachedScript? _foundLast;

    /// <summary>The scripts.</summary>
    public IEnumerable<CachedScript> All => _scripts.Values;

    /// <summary>How many scripts there are.</summary>
    public int Count => _scripts.Count;

    /// <summary>What texts and entries take in bytes; the compiled scripts are part of <see cref="LuaMemory"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>What the state of Lua takes in bytes.</summary>
    public long LuaMemory => _lua?.UsedMemory ?? 0;

    /// <summary>The state in which the scripts run.</summary>
    public LuaRuntime Lua
    {
        get
        {
            _lua ??= ScriptWorld.NewRuntime(host, settings.RedisVersion);
            _lua.MemoryLimit = settings.ScriptMemoryLimit;
            return _lua;
        }
    }

    /// <summary>The script with that digest; null if there is none.</summary>
    public CachedScript? Find(ScriptDigest digest) => _scripts.GetValueOrDefault(digest);

    /// <summary>The script whose digest has these digits; null if there is none.</summary>
    public CachedScript? Find(ReadOnlySpan<byte> digits)
    {
        // Who calls a script mostly calls it again, and each call asks twice.
        if (_foundLast is { } last && digits.SequenceEqual(last.Digits))
        {
            return last;
        }

        return ScriptDigest.TryParse(digits, out ScriptDigest digest) && Find(digest) is { } script ? _foundLast = script : null;
    }

    /// <summary>The script with this text; null if there is none. Comparing with the last one costs far less than a digest.</summary>
    public CachedScript? FindBySource(ReadOnlySpan<byte> source) =>
        _foundLast is { } last && source.SequenceEqual(last.Source) ? last : _foundLast = Find(ScriptDigest.Of(source));

    /// <summary>Compiles a script and keeps it. Returns null and what is wrong with it if it is none.</summary>
    public CachedScript? Add(ScriptDigest digest, ReadOnlySpan<byte> source, out string? error)
    {
        Shebang shebang = Shebang.Read(source);
        error = shebang.Error ?? LuaLibrary.Problem;
        if (error is not null)
        {
            return null;
        }

        int reference = Lua.Compile(source[shebang.Length..].ToArray(), "@user_script", out string? reason, out bool mayTakeLong);
        if (reason is not null)
        {
            error = "ERR Error compiling script (new function): " + reason;
            return null;
        }

        var script = new CachedScript(digest.ToString(), reference, shebang.Flags, source.ToArray()) { MayTakeLong = mayTakeLong };
        _scripts.Add(digest, script);
        Bytes += script.Bytes;
        return script;
    }

    /// <summary>Forgets everything. Returns the state of Lua, to be disposed of; null if there was none.</summary>
    public IDisposable? Clear()
    {
        LuaRuntime? old = _lua;
        _lua = null;
        _foundLast = null;
        _scripts.Clear();
        Bytes = 0;
        return old;
    }
}
