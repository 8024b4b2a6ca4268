using System.Globalization;
using System.Text;
using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Recording;

/// <summary>Asks one master for its users and settings, and for backup checkpoints (its replication offset and slots at one instant).</summary>
internal sealed class MasterCheckpointClient(BackupRecorderContext run, ServerConnection connection, ClusterLayoutMonitor cluster) : IDisposable
{
    private const long CatalogIntervalMs = 2_000;
    private const long ReadingDelayMaxMs = 2_000;

    private bool _lacksCheckpoints;
    private long _catalogDueAt = long.MinValue;

    /// <summary>The settings and users in the last reply to CHECKPOINT MARK; null if it had none.</summary>
    private RespValue? _markedCatalog;

    public HostPort Address => connection.Address;

    public async Task<MasterOffsetCheckpoint> TakeAsync(CheckpointRound round, bool isOwner, CheckpointBarrier? hold, CancellationToken stop)
    {
        _markedCatalog = null;
        if (cluster.Layout.HasCheckpoints && !_lacksCheckpoints)
        {
            var isSettled = isOwner && round.Transactions is { } barrier && await SettleAsync(round, barrier, stop);
            var askedMs = run.ReadUnixMs();
            var mark = await connection.CallAsync(["CHECKPOINT", "MARK", $"{hold?.LengthMaxMs ?? 0}"], stop);
            if (!mark.IsError)
            {
                return await CommitAsync(mark, askedMs, round, hold, isSettled, stop);
            }

            // Fall back to reading the replication offset if this master does not know CHECKPOINT, which can happen during a rolling upgrade.
            _lacksCheckpoints = BackupRecorderContext.IsUnknownCommand(mark.Text);
            if (!_lacksCheckpoints)
            {
                throw connection.Refusal("CHECKPOINT", mark.Text);
            }
        }

        hold?.End();
        return await ReadOffsetAsync(round, stop);
    }

    /// <summary>
    /// Reads the users and settings as of the last checkpoint. Returns <paramref name="users"/> or <paramref name="settings"/> unchanged if the master reports
    /// no change, refuses to show them, or is not asked this time.
    /// </summary>
    public async Task<(IReadOnlyList<string> Users, IReadOnlyList<string> Settings)> ReadCatalogAsync(
        IReadOnlyList<string> users, IReadOnlyList<string> settings, bool mustBeFresh, CancellationToken stop)
    {
        if (_markedCatalog?.Items is [var markedSettings, var markedUsers])
        {
            return (ParseUsers(markedUsers, users), ParseSettings(markedSettings, settings));
        }

        // Redis, Valkey and earlier releases have to be asked.
        if (mustBeFresh || run.Loop.NowMs >= _catalogDueAt)
        {
            _catalogDueAt = run.Loop.NowMs + CatalogIntervalMs;
            users = ParseUsers(await connection.CallAsync(["ACL", "LIST"], stop), users);
            if (cluster.Layout.HasCheckpoints && !_lacksCheckpoints)
            {
                settings = ParseSettings(await connection.CallAsync(["CHECKPOINT", "SETTINGS"], stop), settings);
            }
        }

        return (users, settings);
    }

    public void Dispose() => connection.Dispose();

    /// <summary>The placement rules in a reply to CHECKPOINT MARK. Earlier releases name them only if there are any.</summary>
    public static KeyPlacement PlacementOf(RespValue mark) => KeyPlacement.Parse(mark.Items is [_, _, _, _, _, _, var rules, ..] ? rules.Text : "");

    /// <summary>The value of a field of INFO; empty if there is none.</summary>
    public static string FindField(string info, string name) =>
        info.Split("\r\n").FirstOrDefault(line => line.StartsWith($"{name}:", StringComparison.Ordinal))?[(name.Length + 1)..] ?? "";

    private IReadOnlyList<string> ParseSettings(RespValue reply, IReadOnlyList<string> known)
    {
        if (reply.IsError)
        {
            if (connection.Refusal("CHECKPOINT SETTINGS", reply.Text) is { IsTransient: true } refusal)
            {
                throw refusal;
            }

            // An earlier release lacks the subcommand, and the catalog too.
            if (reply.Text.StartsWith("NOPERM", StringComparison.Ordinal))
            {
                run.Warn("Settings", "the source refuses CHECKPOINT SETTINGS, so its settings are not recorded. Grant +checkpoint to include them");
            }

            return known;
        }

        string[] settings = [.. reply.Items.Chunk(2).Select(pair => string.Join(' ', pair.Select(word => Encoding.UTF8.GetString(word.Bytes))))];
        return settings.SequenceEqual(known) ? known : settings;
    }

    private IReadOnlyList<string> ParseUsers(RespValue reply, IReadOnlyList<string> known)
    {
        if (reply.IsError)
        {
            if (connection.Refusal("ACL LIST", reply.Text) is { IsTransient: true } refusal)
            {
                throw refusal;
            }

            run.Warn("Users", "the source refuses ACL LIST, so its users are not recorded. Grant +acl|list to include them");
            return known;
        }

        string[] users = [.. reply.Items.Select(line => Encoding.Latin1.GetString(line.Bytes))];
        return reply.IsNull || users.SequenceEqual(known) ? known : users;
    }

    private async Task<bool> SettleAsync(CheckpointRound round, TransactionBarrier barrier, CancellationToken stop)
    {
        var reply = await connection.CallAsync(["CHECKPOINT", "SETTLE"], stop);
        if (reply.IsError && reply.Text.StartsWith("NOPERM", StringComparison.Ordinal))
        {
            run.Warn("Transactions", "the source refuses CHECKPOINT SETTLE, so a point may have part of a transaction. Grant +checkpoint to prevent that");
        }
        else if (reply.IsError && !reply.Text.StartsWith("ERR unknown ", StringComparison.Ordinal))
        {
            // An earlier release lacks the subcommand, and transactions across shards too.
            throw connection.Refusal("CHECKPOINT", reply.Text);
        }

        var isLast = !barrier.Answers.IsOver;
        barrier.Count(reply.Integer);
        if (isLast && barrier.Answers.IsOver)
        {
            round.TimeMs = Math.Max(round.TimeMs, run.ReadUnixMs());
        }

        await barrier.Answers.WaitAsync(stop);
        return barrier.Answers.IsComplete;
    }

    private async Task<MasterOffsetCheckpoint> CommitAsync(
        RespValue mark, long askedMs, CheckpointRound round, CheckpointBarrier? hold, bool isSettled, CancellationToken stop)
    {
        RequireTimely(round);
        var answeredMs = run.ReadUnixMs();
        if (hold is not null)
        {
            hold.CountMark();
            await hold.WaitAsync(stop);
        }

        var commit = await connection.RequireAsync(["CHECKPOINT", "COMMIT"], stop);
        if (mark.Items is not [var id, var offset, var owned, var clock, _, var clusterId, ..] || !SlotSet.TryParse(owned.Text, out var slots))
        {
            throw Unreadable("CHECKPOINT");
        }

        cluster.RequireSameCluster(clusterId.Text);
        _markedCatalog = mark.Items.ElementAtOrDefault(7);
        return new MasterOffsetCheckpoint(Address, id.Text, offset.Integer, slots.In(PlacementOf(mark)), round)
        {
            ClockSkewMs = clock.Integer - ((askedMs + answeredMs) / 2),
            CanHold = true,
            WasSettled = isSettled,
            WasHeld = hold is { IsComplete: true } && commit.Integer == 1,
        };
    }

    /// <summary>
    /// Reads the master's replication offset and hash slots atomically, in a transaction. The transaction contains no write, so CLIENT PAUSE WRITE does not
    /// block it.
    /// </summary>
    private async Task<MasterOffsetCheckpoint> ReadOffsetAsync(CheckpointRound round, CancellationToken stop)
    {
        if (!cluster.Layout.IsSharded)
        {
            return Parse((await connection.RequireAsync(["INFO", "replication"], stop)).Text, SlotSet.All, hasSplitSlot: false, round);
        }

        string[][] requests = [["MULTI"], ["INFO", "replication"], ["CLUSTER", "NODES"], ["EXEC"]];
        var output = new OutputBuffer();
        foreach (var request in requests)
        {
            RequestWriter.Write(output, request);
        }

        connection.Send(output);
        var reply = RespValue.Null;
        foreach (var request in requests)
        {
            reply = await connection.ReadAsync(stop);
            if (reply.IsError)
            {
                throw connection.Refusal(request[0], reply.Text);
            }
        }

        if (reply.Items is not [var info, var nodes])
        {
            throw Unreadable("EXEC");
        }

        // In a line of CLUSTER NODES, the third column has the flags. The slots follow the eighth column; migrating slots are in brackets.
        var own = nodes.Text.Split('\n').Select(line => line.Trim().Split(' '))
            .FirstOrDefault(columns => columns.Length >= 8 && columns[2].Split(',').Contains("myself"))?[8..];
        if (own is null || !SlotSet.TryParse(string.Join(',', own.Where(range => !range.StartsWith('['))), out var slots))
        {
            throw Unreadable("CLUSTER NODES");
        }

        return Parse(info.Text, slots, own.Any(range => range.StartsWith('[')), round);
    }

    private MasterOffsetCheckpoint Parse(string info, SlotSet slots, bool hasSplitSlot, CheckpointRound round)
    {
        RequireTimely(round);
        if (!long.TryParse(FindField(info, "master_repl_offset"), CultureInfo.InvariantCulture, out var offset))
        {
            throw Unreadable("INFO");
        }

        if (FindField(info, "role") != "master")
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"{Address} is no longer a master");
        }

        return new MasterOffsetCheckpoint(Address, FindField(info, "master_replid"), offset, slots, round) { HasSplitSlot = hasSplitSlot };
    }

    /// <summary>
    /// Throws if the master took too long to report its replication offset. A backup checkpoint is timestamped when it is requested, so a late answer would
    /// make it include writes and flushes made after its timestamp.
    /// </summary>
    private void RequireTimely(CheckpointRound round)
    {
        if (run.Loop.NowMs - round.StartedAt > ReadingDelayMaxMs)
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"{Address} has taken more than {ReadingDelayMaxMs / 1000} s to report its offset");
        }
    }

    private BackupException Unreadable(string command) => new(BackupFailureKind.Other, $"{Address} has sent an unexpected reply to {command}");
}
