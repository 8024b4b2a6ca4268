using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace AkkaKv.Router.Forwarding;

/// <summary>A Lua script that the router caches after a master has accepted it.</summary>
internal sealed class CachedLuaScript(byte[] text, string digest)
{
    public byte[] Text => text;

    public string Digest => digest;

    /// <summary>Whether the script's source mentions PUBLISH or SPUBLISH.</summary>
    public bool MayPublish { get; } = Encoding.Latin1.GetString(text).Contains("publish", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// The script's entry in the LRU list of scripts cached by EVAL. Null for a script loaded with SCRIPT LOAD, which is never evicted, as in Redis.
    /// </summary>
    public LinkedListNode<CachedLuaScript>? Use { get; set; }
}

/// <summary>The scripts that the router's clients have sent, so that EVALSHA works at every shard and after a failover. Thread-safe.</summary>
internal sealed class RouterScriptCache
{
    /// <summary>The maximum number of EVAL scripts that the router keeps; Redis 8 keeps 500.</summary>
    private const int EvaluatedMax = 1_000;

    private const long BytesMax = 64 * 1024 * 1024;
    private const int DigestLength = 40;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, CachedLuaScript> _byDigest = new(StringComparer.OrdinalIgnoreCase);
    private readonly LinkedList<CachedLuaScript> _evaluated = new();
    private long _bytes;

    public CachedLuaScript? FindByText(ReadOnlySpan<byte> text)
    {
        Span<char> digest = stackalloc char[DigestLength];
        WriteDigest(text, digest);
        return Find(digest);
    }

    public CachedLuaScript? FindByDigest(ReadOnlySpan<byte> digits)
    {
        Span<char> digest = stackalloc char[DigestLength];
        return digits.Length == DigestLength && Encoding.Latin1.TryGetChars(digits, digest, out _) ? Find(digest) : null;
    }

    public void Add(ReadOnlySpan<byte> text, bool isLoaded)
    {
        Span<char> digest = stackalloc char[DigestLength];
        WriteDigest(text, digest);
        lock (_gate)
        {
            if (Find(digest) is not { } script)
            {
                while (_evaluated.First is { } oldest && (_evaluated.Count >= EvaluatedMax || _bytes + text.Length > BytesMax))
                {
                    Remove(oldest.Value);
                }

                if (_bytes + text.Length > BytesMax)
                {
                    return;
                }

                script = new CachedLuaScript(text.ToArray(), digest.ToString());
                _byDigest[script.Digest] = script;
                script.Use = _evaluated.AddLast(script);
                _bytes += text.Length;
            }

            if (isLoaded && script.Use is { } use)
            {
                _evaluated.Remove(use);
                script.Use = null;
            }
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _byDigest.Clear();
            _evaluated.Clear();
            _bytes = 0;
        }
    }

    [SuppressMessage("Security", "CA5350", Justification = "Redis names scripts by SHA-1.")]
    private static void WriteDigest(ReadOnlySpan<byte> text, Span<char> digest)
    {
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        SHA1.HashData(text, hash);
        Convert.TryToHexStringLower(hash, digest, out _);
    }

    private CachedLuaScript? Find(ReadOnlySpan<char> digest)
    {
        lock (_gate)
        {
            if (_byDigest.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(digest, out var script) && script.Use is { } use)
            {
                _evaluated.Remove(use);
                _evaluated.AddLast(use);
            }

            return script;
        }
    }

    private void Remove(CachedLuaScript script)
    {
        _evaluated.Remove(script.Use!);
        _byDigest.Remove(script.Digest);
        _bytes -= script.Text.Length;
    }
}
