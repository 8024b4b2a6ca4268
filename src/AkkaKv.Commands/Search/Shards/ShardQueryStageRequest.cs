using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>A router's request for one stage of a query; see <see cref="ShardQueryProtocol"/>.</summary>
/// <param name="Name">The name of the query stage: BEGIN, SCORE or MERGE.</param>
/// <param name="Fingerprint">The hash of the search index definition with which the shards computed this query stage's inputs.</param>
/// <param name="Inputs">The text statistics or partial results from all shards.</param>
internal sealed record ShardQueryStageRequest(string Name, string Fingerprint, ReadOnlyMemory<byte>[] Inputs)
{
    /// <summary>The minimum number of arguments of a client's search request: the command name, the index and the query.</summary>
    private const int RequestCountMin = 3;

    private const int FingerprintBytes = 16;

    // Every stage of every query needs one, and a definition with its synonyms can have a megabyte.
    private static readonly ConditionalWeakTable<IndexDefinition, string> Fingerprints = [];

    /// <summary>The index of the argument at which the client's original search request starts within the router's request to a shard.</summary>
    public int RequestAt => ShardQueryProtocol.FixedArgumentCount + Inputs.Length;

    /// <summary>Parses a router's request for one query stage; null if the running command is a whole query.</summary>
    /// <exception cref="SearchException">The request is not in the form that a router sends.</exception>
    public static ShardQueryStageRequest? Read(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!RoutedSearchRequests.MayBeStage(context) || !System.Text.Ascii.Equals(args[2], ShardQueryProtocol.Marker))
        {
            return null;
        }

        int countMax = Math.Min(Slots.SlotMap.ShardsMax, args.Count - ShardQueryProtocol.FixedArgumentCount - RequestCountMin);
        if (countMax < 0 || context.Name(3) is not (ShardQueryProtocol.Begin or ShardQueryProtocol.Score or ShardQueryProtocol.Merge)
            || !DecimalNumber.TryParse(args[5], out long count) || count < 0 || count > countMax)
        {
            throw new SearchException("ERR The router's request for a part of a query is malformed; check that all nodes have the same release");
        }

        var inputs = new ReadOnlyMemory<byte>[count];
        for (int i = 0; i < count; i++)
        {
            inputs[i] = args[ShardQueryProtocol.FixedArgumentCount + i].ToArray();
        }

        return new ShardQueryStageRequest(context.Name(3), context.Name(4), inputs);
    }

    /// <summary>
    /// A hash of a search index's definition, which is equal on shards that have the same definition. It covers the index's real name, since a query may name
    /// only an alias.
    /// </summary>
    public static string FingerprintOf(IndexDefinition index) => Fingerprints.GetValue(index, ComputeFingerprint);

    private static string ComputeFingerprint(IndexDefinition index)
    {
        var words = new OwnedRequestArguments(IndexDefinitionWriter.ToArguments(index with { SkipsInitialScan = false }));
        var bytes = new System.Buffers.ArrayBufferWriter<byte>();
        RequestWriter.Write(bytes, words.View);
        return Convert.ToHexStringLower(SHA256.HashData(bytes.WrittenSpan), 0, FingerprintBytes);
    }
}
