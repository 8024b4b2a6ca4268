using System.Globalization;
using System.Text;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>Records the sender and time of a FLUSHALL or FLUSHDB in the log and, for backups, in the replication stream.</summary>
/// <remarks>
/// A flush's time and sender reach the replication stream as <c>REPLCONF capa "flush TIME CLIENT"</c>, because Redis and earlier AkkaKv releases ignore unknown
/// capabilities. That REPLCONF is not written to the append-only file.
/// </remarks>
internal sealed class FlushAuditRecorder(IServerControl server, IReplicationControl replication, ScriptEngine scripts)
{
    private const int NameLengthMax = 100;

    /// <summary>Records the sender and time of a FLUSHALL or FLUSHDB. Call it before the keys are removed.</summary>
    public void Record(CommandContext context, string command, long keys)
    {
        ClientSession by = (context.IsInScript ? scripts.Running.Caller : null) ?? context.Session;
        string client = context.IsFromMaster ? "the master" : Describe(by) + (context.IsInScript ? " in a script" : "");
        DateTimeOffset time = DateTimeOffset.FromUnixTimeMilliseconds(context.NowMs);
        server.Log(
            2, string.Create(
                CultureInfo.InvariantCulture, $"{command} at {time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} removes {Plural.Of(keys, "key")}; sent by {client}"));
        if (keys > 0)
        {
            server.KeepSnapshotBeforeFlush();
        }

        if (replication.WasObserved && !context.Propagation.IsSuspended)
        {
            byte[] mark = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"flush {context.NowMs} {client}"));
            context.Propagation.SendToReplicas(new OwnedRequestArguments("REPLCONF"u8.ToArray(), "capa"u8.ToArray(), mark).View);
        }
    }

    private static string Describe(ClientSession client) =>
        $"addr={client.ShownAddress} user={Shorten(client.User)}" + (client.Name.Length > 0 ? $" name={Shorten(client.Name)}" : "");

    private static string Shorten(string name) => string.Concat(name.Take(NameLengthMax).Select(character => char.IsControl(character) ? '?' : character));
}
