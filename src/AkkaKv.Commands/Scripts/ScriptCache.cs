using System.Text;
using AkkaKv.Commands.Parameters;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Commands.Scripts;

/// <summary>A compiled script in the script cache.</summary>
/// <param name="Name">The script's SHA-1 in hexadecimal digits.</param>
/// <param name="Reference">The Lua reference to the compiled script.</param>
/// <param name="Flags">The flags that the script declares.</param>
/// <param name="Source">The script's source.</param>
internal sealed record CachedScript(string Name, int Reference, ScriptFlags Flags, byte[] Source)
{
    /// <summary>The estimated bytes that a script cache entry uses in addition to the script's source code.</summary>
    private const int EntryBytes = 160;

    /// <summary>The bytes of memory used by the script's source code and its cache entry.</summary>
    public int Bytes => Source.Length + EntryBytes;

    /// <summary>Whether the script has been sent to the replicas.</summary>
    public bool IsShared { get; set; }

    /// <summary>Whether the script can run long enough to need busy-reply-threshold checks.</summary>
    public required bool MayTakeLong { get; init; }

    /// <summary>The SHA-1's hexadecimal digits as bytes, for comparison with requests.</summary>
    public byte[] Digits { get; } = Encoding.ASCII.GetBytes(Name);
}

/// <summary>The compiled EVAL scripts. As in Redis 7.0, none is evicted until SCRIPT FLUSH. Their Lua state is created on first use.</summary>
internal sealed class ScriptCache(IScriptHost host, ServerSettings settings)
{
    private readonly Dictionary<ScriptDigest, CachedScript> _scripts = [];
    private LuaRuntime? _lua;
    private CachedScript? _foundLast;

    /// <summary>All scripts in the script cache.</summary>
    public IEnumerable<CachedScript> All => _scripts.Values;

    /// <summary>The number of cached scripts.</summary>
    public int Count => _scripts.Count;

    /// <summary>The memory of the cached scripts' source code and entries, in bytes. Compiled code counts in <see cref="LuaMemory"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>The memory of the Lua state, in bytes.</summary>
    public long LuaMemory => _lua?.UsedMemory ?? 0;

    /// <summary>The Lua state in which the scripts run.</summary>
    public LuaRuntime Lua
    {
        get
        {
            _lua ??= LuaRuntimeFactory.NewRuntime(host, settings.RedisVersion);
            _lua.MemoryLimit = settings.ScriptMemoryLimit;
            return _lua;
        }
    }

    /// <summary>Finds a cached script by its SHA-1 digest; null if there is none.</summary>
    public CachedScript? Find(ScriptDigest digest) => _scripts.GetValueOrDefault(digest);

    /// <summary>Finds a cached script by the hexadecimal digits of its SHA-1; null if there is none.</summary>
    public CachedScript? Find(ReadOnlySpan<byte> digits)
    {
        // Check the last script found first: clients tend to call the same script repeatedly, and each call looks it up twice.
        if (_foundLast is { } last && digits.SequenceEqual(last.Digits))
        {
            return last;
        }

        return ScriptDigest.TryParse(digits, out ScriptDigest digest) && Find(digest) is { } script ? _foundLast = script : null;
    }

    /// <summary>
    /// Finds a cached script by its source; null if there is none. The last script found is compared first, which costs far less than a digest.
    /// </summary>
    public CachedScript? FindBySource(ReadOnlySpan<byte> source) =>
        _foundLast is { } last && source.SequenceEqual(last.Source) ? last : _foundLast = Find(ScriptDigest.Of(source));

    /// <summary>Compiles and caches a script. Returns null and an error if it is invalid.</summary>
    public CachedScript? Add(ScriptDigest digest, ReadOnlySpan<byte> source, out string? error)
    {
        Shebang shebang = Shebang.Read(source);
        error = shebang.Error ?? NativeLuaLoader.Problem;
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

    /// <summary>Removes all cached scripts. Returns their Lua interpreter state, which the caller must dispose of, or null if none had been created.</summary>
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
