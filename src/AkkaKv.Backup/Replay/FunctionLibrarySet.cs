using System.Collections.Immutable;
using System.Text;
using AkkaKv.Engine.Scripts;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// An immutable set of function libraries. Every source shard's replication stream repeats the same FUNCTION commands, so a replay applies them to this set and
/// sends only the result to the target.
/// </summary>
internal sealed class FunctionLibrarySet
{
    private readonly ImmutableSortedDictionary<string, byte[]> _sources;

    private FunctionLibrarySet(ImmutableSortedDictionary<string, byte[]> sources) => _sources = sources;

    public static FunctionLibrarySet Empty { get; } = new(ImmutableSortedDictionary.Create<string, byte[]>(StringComparer.Ordinal));

    public int Count => _sources.Count;

    /// <summary>The libraries in a reply to FUNCTION DUMP.</summary>
    public static FunctionLibrarySet Of(ReadOnlySpan<byte> payload) => Empty.With(ReadPayload(payload));

    public FunctionLibrarySet With(IEnumerable<byte[]> sources) =>
        new(_sources.SetItems(sources.Select(source => KeyValuePair.Create(NameOf(source), source))));

    /// <summary>Merges two sets of function libraries. If both have a library of the same name, this set's library is kept.</summary>
    public FunctionLibrarySet Union(FunctionLibrarySet other) => new(other._sources.SetItems(_sources));

    public bool IsSameAs(FunctionLibrarySet? other) =>
        other?.Count == Count && _sources.Values.Zip(other._sources.Values).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second));

    /// <summary>Returns the function libraries that result from a successful FUNCTION command.</summary>
    public FunctionLibrarySet After(string subcommand, in RequestArguments command)
    {
        var last = command[command.Count - 1];
        return subcommand switch
        {
            "load" => With([last.ToArray()]),
            "delete" => new(_sources.Remove(Encoding.Latin1.GetString(last))),
            "flush" => Empty,
            "restore" => (Ascii.EqualsIgnoreCase(last, "FLUSH"u8) ? Empty : this).With(ReadPayload(command[2])),
            _ => this,
        };
    }

    /// <summary>One idempotent command that loads all libraries atomically, so that no client finds a function missing in between.</summary>
    public OwnedRequestArguments ToCommand(bool keepsOthers) =>
        new("FUNCTION"u8.ToArray(), "RESTORE"u8.ToArray(), FunctionDumpPayload.Create(_sources.Values).ToArray(),
            (keepsOthers ? "REPLACE"u8 : "FLUSH"u8).ToArray());

    private static string NameOf(byte[] source) =>
        FunctionLibraryHeader.Read(source, out var header) is { } error
            ? throw new NotSupportedException($"a function library cannot be loaded: {error}")
            : header.Name;

    private static List<byte[]> ReadPayload(ReadOnlySpan<byte> payload)
    {
        var sources = new List<byte[]>();
        return DumpPayload.IsIntact(payload, verifyChecksum: false) && FunctionDumpPayload.TryRead(payload, sources)
            ? sources
            : throw new NotSupportedException("FUNCTION RESTORE has a payload that AkkaKv cannot read");
    }
}
