using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Router;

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

    /// <summary>Spares each EVAL its SHA-1, which takes longer than the rest of its routing.</summary>
    private readonly Dictionary<byte[], CachedLuaScript> _byText = new(ByteKeyComparer.Instance);
    private readonly LinkedList<CachedLuaScript> _evaluated = new();
    private long _bytes;

    public CachedLuaScript? FindByText(ReadOnlySpan<byte> text)
    {
        lock (_gate)
        {
            return _byText.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(text, out var script) ? MarkUsed(script) : null;
        }
    }

    public CachedLuaScript? FindByDigest(ReadOnlySpan<byte> digits)
    {
        Span<char> digest = stackalloc char[DigestLength];
        return digits.Length == DigestLength && Encoding.Latin1.TryGetChars(digits, digest, out _) ? Find(digest) : null;
    }

    public void Add(ReadOnlySpan<byte> text, bool isLoaded)
    {
        lock (_gate)
        {
            if (FindByText(text) is not { } script)
            {
                while (_evaluated.First is { } oldest && (_evaluated.Count >= EvaluatedMax || _bytes + text.Length > BytesMax))
                {
                    Remove(oldest.Value);
                }

                if (_bytes + text.Length > BytesMax)
                {
                    return;
                }

                script = new CachedLuaScript(text.ToArray(), DigestOf(text));
                _byText[script.Text] = script;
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
            _byText.Clear();
            _evaluated.Clear();
            _bytes = 0;
        }
    }

    [SuppressMessage("Security", "CA5350", Justification = "Redis names scripts by SHA-1.")]
    private static string DigestOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA1.HashData(text));

    private CachedLuaScript? Find(ReadOnlySpan<char> digest)
    {
        lock (_gate)
        {
            return _byDigest.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(digest, out var script) ? MarkUsed(script) : null;
        }
    }

    private CachedLuaScript MarkUsed(CachedLuaScript script)
    {
        if (script.Use is { } use)
        {
            _evaluated.Remove(use);
            _evaluated.AddLast(use);
        }

        return script;
    }

    private void Remove(CachedLuaScript script)
    {
        _evaluated.Remove(script.Use!);
        _byDigest.Remove(script.Digest);
        _byText.Remove(script.Text);
        _bytes -= script.Text.Length;
    }
}
