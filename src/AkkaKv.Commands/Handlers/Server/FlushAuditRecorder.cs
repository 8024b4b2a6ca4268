using System.Globalization;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>Records the sender and time of a FLUSHALL or FLUSHDB in the log and, for backups, in the replication stream.</summary>
internal sealed class FlushAuditRecorder(IServerControl server, IReplicationControl replication, ScriptEngine scripts)
{
    private const int NameLengthMax = 100;

    /// <summary>Records the sender and time of a FLUSHALL or FLUSHDB. Call it before the keys are removed.</summary>
    public void Record(CommandContext context, string command, long keys)
    {
        ClientSession by = (context.IsInScript ? scripts.Running.Caller : null) ?? context.Session;
        string client = context.IsFromMaster ? "the master" : Describe(by) + (context.IsInScript ? " in a script" : "");
        (long nowMs, long storedKeys) = (context.NowMs, Enumerable.Range(0, context.Store.DatabaseCount).Sum(index => (long)context.Store[index].Count));
        context.Effects.WhenCommitted(() => Write(context, command, client, keys, storedKeys, nowMs));
    }

    private void Write(CommandContext context, string command, string client, long keys, long storedKeys, long nowMs)
    {
        DateTimeOffset time = DateTimeOffset.FromUnixTimeMilliseconds(nowMs);
        server.Log(
            2, string.Create(
                CultureInfo.InvariantCulture, $"{command} at {time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} removes {Plural.Of(keys, "key")}; sent by {client}"));
        if (keys > 0)
        {
            server.KeepSnapshotBeforeFlush();
        }

        // The flushed database may have all its keys at other shards, and a restore needs every shard as of this flush.
        if (keys > 0 || context.Cluster is { OwnsAll: false })
        {
            server.KeepAofBeforeFlush(storedKeys);
        }

        if (replication.WasObserved && !context.Effects.IsPropagationSuspended)
        {
            context.Effects.SendToReplicas(new StreamRecord { Flush = new() { UnixMs = nowMs, Client = client } });
        }
    }

    private static string Describe(ClientSession client) =>
        $"addr={client.ShownAddress} user={Shorten(client.User)}" + (client.Name.Length > 0 ? $" name={Shorten(client.Name)}" : "");

    private static string Shorten(string name) => string.Concat(name.Take(NameLengthMax).Select(character => char.IsControl(character) ? '?' : character));
}
