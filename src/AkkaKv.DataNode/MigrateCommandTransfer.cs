using System.Net.Sockets;
using System.Text;
using AkkaKv.Client;
using AkkaKv.Engine.Migrations;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode;

/// <summary>
/// Performs MIGRATE's exchange with the target server: sends the keys, reads the replies and posts the result to the keyspace. MIGRATE's timeout applies to
/// each network operation separately, and only the calling client is blocked.
/// </summary>
internal static class MigrateCommandTransfer
{
    /// <summary>The longest reply to AUTH, SELECT or RESTORE that is read. A server's errors are shorter.</summary>
    private const int ReplyLengthMax = 4096;

    /// <summary>Starts sending MIGRATE's keys to the target server; the result is posted to <paramref name="keyspace"/>.</summary>
    public static void Begin(MachineServices machine, RunningKeyMigration migration, TrafficCounters traffic, IMailbox keyspace, TlsContext? tls)
    {
        var target = migration.Target;
        var timeout = TimeSpan.FromMilliseconds(Math.Min(target.TimeoutMs, int.MaxValue));
        var request = new RespRequest(new ConnectRequest(target.Host, target.Port, tls) { Timeout = timeout }, migration.Request, migration.ReplyCount, timeout)
        {
            TimeoutKind = RequestTimeoutScope.Silence,
            LineLengthMax = ReplyLengthMax,
            Traffic = traffic,
        };
        if (migration.CompactRequest is not { } compact)
        {
            Send(machine, migration, request, keyspace);
            return;
        }

        // The target would accept the wrong form too, and the key would be deleted here. Commands without their arguments show its version without a login.
        var probe = new OutputBuffer();
        probe.Write("*1\r\n$5\r\nXNACK\r\n*1\r\n$7\r\nDELIFEQ\r\n*1\r\n$6\r\nMSETEX\r\n"u8);
        RespCall.Start(machine.Network, machine.Workers, request with { Commands = probe, ReplyCount = 3 }, outcome =>
        {
            var answer = ResultOf(outcome);
            if (answer.Failure != MigrationFailure.None)
            {
                migration.Request.Clear();
                keyspace.Post(new MigrationEnded(migration, answer with { Replies = [] }));
                return;
            }

            // Redis 8.8 lacks only DELIFEQ, Valkey 9.1 only XNACK, and AkkaKv none of the three.
            bool[] known = [.. answer.Replies.Select(reply => !reply.StartsWith("-ERR unknown command", StringComparison.Ordinal))];
            if (known is [true, false, true] or [false, true, true])
            {
                migration.Request.Clear();
                migration.Request.Write(compact);
            }

            Send(machine, migration, request, keyspace);
        });
    }

    private static void Send(MachineServices machine, RunningKeyMigration migration, RespRequest request, IMailbox keyspace)
    {
        RespCall.Start(machine.Network, machine.Workers, request, outcome =>
        {
            var first = ResultOf(outcome);
            if (migration.Retry is not { } retry || !NeedsRetry(retry, first, migration.SetupReplyCount))
            {
                keyspace.Post(new MigrationEnded(migration, first));
                return;
            }

            var commands = new OutputBuffer();
            commands.Write(retry.Request);
            RespCall.Start(
                machine.Network,
                machine.Workers,
                request with { Commands = commands, ReplyCount = migration.SetupReplyCount + retry.Replies.Count },
                second => keyspace.Post(new MigrationEnded(migration, Merge(retry, first, ResultOf(second), migration.SetupReplyCount))));
        });
    }

    /// <summary>
    /// Whether MIGRATE should resend hashes in Valkey's format. It does if the target server rejected all of them, at least one with "Bad data format".
    /// </summary>
    private static bool NeedsRetry(ValkeyMigrationRetry retry, MigrationResult first, int preliminaries) =>
        first.Failure == MigrationFailure.None
        && !first.Replies.Take(preliminaries).Any(IsError)
        && retry.Replies.All(index => IsError(first.Replies[index]))
        && retry.Replies.Any(index => first.Replies[index].StartsWith("-ERR Bad data format", StringComparison.Ordinal));

    /// <summary>
    /// Merges the replies of MIGRATE's retry, which resends rejected hashes in Valkey's format, into the replies of the first attempt. A hash keeps its
    /// original error unless the retry stored it or got BUSYKEY, so that a hash that was not transferred is not deleted locally.
    /// </summary>
    private static MigrationResult Merge(ValkeyMigrationRetry retry, MigrationResult first, MigrationResult second, int preliminaries)
    {
        if (second.Replies.Take(preliminaries).Any(IsError))
        {
            return first;
        }

        string[] replies = [.. first.Replies];
        foreach (var (index, reply) in retry.Replies.Zip(second.Replies.Skip(preliminaries)))
        {
            if (!IsError(reply) || reply.StartsWith("-BUSYKEY", StringComparison.Ordinal))
            {
                replies[index] = reply;
            }
        }

        return first with { Replies = replies };
    }

    private static bool IsError(string reply) => reply.StartsWith('-');

    private static MigrationResult ResultOf(RespCallResult outcome) => outcome switch
    {
        { Stage: RespCallStage.Answered } => new(Lines(outcome), MigrationFailure.None),
        { Stage: RespCallStage.Receiving } => new(Lines(outcome), MigrationFailure.Reading),

        // Report a refused connection as a write error, because Redis's MIGRATE notices the refusal only when it writes.
        { Stage: RespCallStage.Sending }
            or
        {
            Error: SocketException
            {
                SocketErrorCode: SocketError.ConnectionRefused or SocketError.ConnectionReset
            or SocketError.AddressNotAvailable
            }
        } =>
            new([], MigrationFailure.Writing),
        _ => new([], MigrationFailure.Connecting),
    };

    private static string[] Lines(RespCallResult outcome) => [.. outcome.Replies.Select(line => Encoding.Latin1.GetString(line).TrimEnd('\r', '\n'))];
}

/// <summary>Delivers the result of a MIGRATE to the keyspace.</summary>
internal sealed record MigrationEnded(RunningKeyMigration Migration, MigrationResult Result) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => turn.Engine.Events.EndMigration(Migration, Result, turn.NowMs);
}
