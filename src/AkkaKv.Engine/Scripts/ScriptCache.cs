using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>A compiled script in the script cache.</summary>
/// <param name="Digest">The script's SHA-1.</param>
/// <param name="Name">The script's SHA-1 in hexadecimal digits.</param>
/// <param name="Reference">The Lua reference to the compiled script.</param>
/// <param name="Flags">The flags that the script declares.</param>
/// <param name="Source">The script's source.</param>
internal sealed record CachedScript(ScriptDigest Digest, string Name, int Reference, ScriptFlags Flags, byte[] Source)
{
    /// <summary>The estimated bytes that a script cache entry uses in addition to the script's source code.</summary>
    private const int EntryBytes = 160;

    /// <summary>The bytes of memory used by the script's source code and its cache entry.</summary>
    public int Bytes => Source.Length + EntryBytes;

    /// <summary>An estimate of the compiled script's memory in the Lua state. Measuring it would take a garbage collection.</summary>
    public long CompiledBytes => (2L * Source.Length) + 1024;

    /// <summary>The script's place among those that may be evicted; null if it is kept until SCRIPT FLUSH.</summary>
    public LinkedListNode<CachedScript>? Use { get; set; }

    /// <summary>Whether the script has been sent to the replicas.</summary>
    public bool IsShared { get; set; }

    /// <summary>Whether it was shared by a record, so that snapshots and the append-only file have it too.</summary>
    public bool IsRecorded { get; set; }

    /// <summary>The SHA-1's hexadecimal digits as bytes, for comparison with requests.</summary>
    public byte[] Digits { get; } = Encoding.ASCII.GetBytes(Name);
}

/// <summary>
/// The compiled scripts. Those of SCRIPT LOAD stay until SCRIPT FLUSH. Those of EVAL are evicted, least recently used first: beyond 500 as in Redis 8, and
/// under memory pressure at every <c>redis-version</c>. The Lua state is created on first use.
/// </summary>
internal sealed class ScriptCache(ServerSettings settings, ServerStatistics statistics, MaxMemoryAccounting memory, RunningScript runningScript)
{
    private const int EvictableMax = 500;

    // A full cache of keys is always under pressure, so an application's regular scripts may keep this fraction of maxmemory.
    private const int ProtectedShareDivisor = 16;

    private readonly LinkedList<CachedScript> _evictable = new();
    private readonly Dictionary<ScriptDigest, CachedScript> _scripts = [];
    private LuaRuntime? _lua;
    private CachedScript? _foundLast;
    private long _evictableCompiledBytes;

    /// <summary>All scripts in the script cache.</summary>
    public IEnumerable<CachedScript> All => _scripts.Values;

    /// <summary>The scripts that may be evicted, least recently used first.</summary>
    public IEnumerable<CachedScript> Evictable => _evictable;

    /// <summary>The number of cached scripts.</summary>
    public int Count => _scripts.Count;

    /// <summary>The memory of the cached scripts' source code and entries, in bytes. Compiled code counts in <see cref="LuaMemory"/>.</summary>
    public long Bytes { get => memory.ScriptBytes; private set => memory.ScriptBytes = value; }

    /// <summary>The memory of the Lua state, in bytes.</summary>
    public long LuaMemory => _lua?.UsedMemory ?? 0;

    /// <summary>The Lua state in which the scripts run.</summary>
    public LuaRuntime Lua
    {
        get
        {
            _lua ??= LuaRuntimeFactory.NewRuntime(runningScript, settings.RedisVersion);
            _lua.MemoryLimit = settings.MemoryBudget.LimitScript(_lua.UsedMemory, settings.ScriptMemoryLimit);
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

    /// <summary>Compiles and caches a script, and evicts others as needed. Returns null and an error if it is invalid.</summary>
    public CachedScript? Add(ScriptDigest digest, ReadOnlySpan<byte> source, bool isEvictable, out string? error)
    {
        Shebang shebang = Shebang.Read(source);
        error = shebang.Error ?? NativeLuaLoader.Problem;
        if (error is not null)
        {
            return null;
        }

        int reference = Lua.Compile(source[shebang.Length..].ToArray(), "@user_script", out string? reason);
        if (reason is not null)
        {
            error = "ERR Error compiling script (new function): " + reason;
            return null;
        }

        var script = new CachedScript(digest, digest.ToString(), reference, shebang.Flags, source.ToArray());
        _scripts.Add(digest, script);
        Bytes += script.Bytes;
        if (isEvictable)
        {
            MakeEvictable(script);
        }

        return script;
    }

    /// <summary>Records that a script runs, which makes it the last to be evicted.</summary>
    public void NoteUse(CachedScript script)
    {
        if (script.Use is { Next: not null } use)
        {
            _evictable.Remove(use);
            _evictable.AddLast(use);
        }
    }

    /// <summary>Lets a script be evicted later, and evicts older ones as needed.</summary>
    public void MakeEvictable(CachedScript script)
    {
        if (script.Use is null)
        {
            script.Use = _evictable.AddLast(script);
            _evictableCompiledBytes += script.CompiledBytes;
            EvictSurplus();
        }
    }

    /// <summary>Exempts a script from eviction.</summary>
    public void Keep(CachedScript script)
    {
        if (script.Use is { } use)
        {
            _evictable.Remove(use);
            _evictableCompiledBytes -= script.CompiledBytes;

            // The replicas have the script as one that they may evict.
            (script.Use, script.IsShared) = (null, false);
        }
    }

    /// <summary>Evicts the scripts that exceed a limit, except the latest, which may be about to run.</summary>
    public void EvictSurplus()
    {
        while (_evictable.Count > 1 && HasSurplus())
        {
            CachedScript oldest = _evictable.First!.Value;
            Keep(oldest);
            _scripts.Remove(oldest.Digest);
            _lua!.Release(oldest.Reference, oldest.CompiledBytes);
            _foundLast = null;
            Bytes -= oldest.Bytes;
            statistics.EvictedScripts++;
        }
    }

    /// <inheritdoc cref="LuaRuntime.ReleaseWorkingMemory"/>
    public long ReleaseWorkingMemory() => _lua?.ReleaseWorkingMemory() ?? 0;

    /// <summary>Removes all cached scripts. Returns their Lua interpreter state, which the caller must dispose of, or null if none had been created.</summary>
    public IDisposable? Clear()
    {
        LuaRuntime? old = _lua;
        _lua = null;
        _foundLast = null;
        _scripts.Clear();
        _evictable.Clear();
        Bytes = _evictableCompiledBytes = 0;
        return old;
    }

    private bool HasSurplus()
    {
        bool hasMany = _evictable.Count > EvictableMax;
        if ((hasMany && settings.RepliesAsRedis8) || _evictableCompiledBytes > settings.ScriptMemoryLimit / 2)
        {
            return true;
        }

        return settings.MaxMemory > 0 && (hasMany || _evictableCompiledBytes > settings.MaxMemory / ProtectedShareDivisor)
            && memory.CountedBytes + _evictableCompiledBytes > settings.MaxMemory;
    }
}
