using System.Buffers;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// The usual bundle, in which each request needs only one shard. Each shard gets its requests as they have arrived, in one piece, and answers with an array.
/// A plan and a message for each request would cost several times as much as its execution.
/// </summary>
internal sealed class PipelinePlan : CommandPlan
{
    private readonly List<ShardRequests> _shards = [];
    private readonly List<ShardCommand> _commands = [];

    /// <summary>For each request, the index of its shard.</summary>
    private readonly List<int> _sources = [];

    /// <summary>The first word of a shard's piece. It is no command, so only a round can run it.</summary>
    public static ReadOnlySpan<byte> Name => "PIPELINE"u8;

    /// <summary>Returns null if one of the requests needs a plan of its own.</summary>
    /// <param name="bytes">The bundle, from which the requests were parsed.</param>
    public static RequestPlan? TryMake(ClientSession session, ShardScope scope, byte[] bytes, RequestBatch requests)
    {
        var pipeline = new PipelinePlan();
        var plan = new RequestPlan { Row = KnownCommands.Routed, Bytes = bytes.Length, Sharing = RoundSharing.Any, Commands = { pipeline } };
        List<(int Position, KeySpec Spec)> keys = [];
        for (int i = 0; i < requests.Count; i++)
        {
            RequestArguments request = requests[i];
            CommandRow row = session.Commands.FindForCall(request)!;
            keys.Clear();
            if (!RunsUnchanged(row, request) || !CommandKeyExtractor.TryFind(row, request, keys) || FindOwner(scope, request, keys) is not { } owner)
            {
                return null;
            }

            ShardRequests shard = pipeline.Add(plan, owner, request);
            foreach ((int position, KeySpec spec) in keys)
            {
                bytes.AsSpan().Overlaps(request[position], out int offset);
                ByteString key = UnsafeByteOperations.UnsafeWrap(bytes.AsMemory(offset, request[position].Length));
                (KeyCopies.MayChange(row, spec) ? shard.Keys.Written : shard.Keys.Read).Add(key);
            }

            LockKind kind = row.Has(CommandFlags.DenyOom) ? LockKind.Grow : row.IsPlainRead ? LockKind.Read : LockKind.Write;
            plan.Kind = kind > plan.Kind ? kind : plan.Kind;
        }

        pipeline.MakeCommands(session, onlyReads: plan.Kind == LockKind.Read);
        return plan;
    }

    public override void Decide(RoundDecision decision) => decision.AddReply(PieceKind.ByKey, _commands.ConvertAll(decision.Run)).KeySources.AddRange(_sources);

    /// <summary>Whether a request has its real name, and needs nothing but the keys that it names.</summary>
    private static bool RunsUnchanged(CommandRow row, in RequestArguments request) =>
        !request.Raw.IsEmpty && Ascii.EqualsIgnoreCase(request[0], row.NameBytes.Span) && !row.Has(CommandFlags.RunsScript) && !row.ChangesCatalog
        && !TentativeRun.UsesUnnamedKeys(row) && !KeyspaceCommands.MayUseRules(row) && row.Name != "migrate";

    private static string? FindOwner(ShardScope scope, in RequestArguments request, List<(int Position, KeySpec Spec)> keys)
    {
        string? owner = null;
        foreach ((int position, _) in keys)
        {
            string next = scope.OwnerOf(request[position]);
            if (next != (owner ??= next))
            {
                return null;
            }
        }

        return owner;
    }

    private ShardRequests Add(RequestPlan plan, string owner, in RequestArguments request)
    {
        int index = 0;
        while (index < _shards.Count && _shards[index].Shard != owner)
        {
            index++;
        }

        if (index == _shards.Count)
        {
            _shards.Add(new ShardRequests(owner, plan.At(owner), new ArrayBufferWriter<byte>()));
        }

        _sources.Add(index);
        _shards[index].Bytes.Write(request.Raw);
        return _shards[index];
    }

    private void MakeCommands(ClientSession session, bool onlyReads)
    {
        var source = new ClientCommand(session, KnownCommands.Routed, Words: [], Keys: [], session.DatabaseIndex);
        foreach (ShardRequests shard in _shards)
        {
            _commands.Add(new ShardCommand(shard.Shard, [Name.ToArray(), shard.Bytes.WrittenSpan.ToArray()], source));
            if (onlyReads)
            {
                shard.Keys.Probes.Add(_commands[^1]);
            }
        }

        _shards.Clear();
    }

    private sealed record ShardRequests(string Shard, ShardKeys Keys, ArrayBufferWriter<byte> Bytes);
}
