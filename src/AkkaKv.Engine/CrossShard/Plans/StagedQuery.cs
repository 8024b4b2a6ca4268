using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Runs a search of a transaction or script through the stages of <see cref="ShardQueryProtocol"/>, as a router does for any other.</summary>
/// <remarks>The shards have granted their locks by one version of the slot map, so their parts cover each slot once.</remarks>
/// <param name="scope">Names the shards.</param>
/// <param name="call">Returns a shard's reply; null if it is not known yet.</param>
internal sealed class StagedQuery(ShardScope scope, Func<ShardCommand, byte[]?> call)
{
    private const int Fingerprint = 0, NextStage = 1, Payload = 3;

    /// <summary>Returns null if the reply of a shard is not known yet.</summary>
    public byte[]? TryRun(ClientCommand query) => TryRunFrom(query, ShardQueryProtocol.Begin, fingerprint: [], inputs: []);

    private byte[]? TryRunFrom(ClientCommand query, string stage, byte[] fingerprint, List<byte[]> inputs)
    {
        List<byte[]> words =
        [
            .. query.Words[..2], ClientCommand.Word(ShardQueryProtocol.Marker), ClientCommand.Word(stage), fingerprint, ClientCommand.Word(inputs.Count),
            .. inputs, .. query.Words,
        ];
        if (stage == ShardQueryProtocol.Merge)
        {
            return call(new ShardCommand(scope.Cluster!.ShardName, words, query));
        }

        List<byte[]?> replies = [.. KeyListing.ShardsOf(scope).Select(shard => call(new ShardCommand(shard, words, query)))];
        if (replies.Contains(null))
        {
            return null;
        }

        if (replies.Find(reply => reply is [(byte)'-', ..]) is { } error)
        {
            return error;
        }

        List<RespValue> parts = replies.ConvertAll(reply => PlanStepShorthands.Parse(reply!));
        if (parts.Exists(part => !part[Fingerprint].Bytes.AsSpan().SequenceEqual(parts[0][Fingerprint].Bytes)))
        {
            return "-TRYAGAIN The shards have different definitions of the index\r\n"u8.ToArray();
        }

        return parts.Find(part => part[Payload].IsError) is { } failed
            ? [(byte)'-', .. failed[Payload].Bytes, .. "\r\n"u8]
            : TryRunFrom(query, parts[0][NextStage].Text, parts[0][Fingerprint].Bytes, parts.ConvertAll(part => part[Payload].Bytes));
    }
}
