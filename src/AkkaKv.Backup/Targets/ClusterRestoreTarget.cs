using System.Text;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Standby;
using AkkaKv.Commands.Search;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>An AkkaKv node or cluster as the target of a restore or copy. One batch is filled while the one before it is applied.</summary>
/// <remarks>
/// The commands sent to the target must come from a replication stream or a snapshot, because conditional commands such as MSETNX are assumed to have succeeded
/// at the source.
/// </remarks>
internal sealed class ClusterRestoreTarget : IReplayTarget, IDisposable
{
    private const long IdleCheckIntervalMs = 1_000;

    private readonly JobEventLoop _loop;
    private readonly ServerConnectionOptions _access;
    private readonly TargetClusterOptions _options;
    private readonly TargetMasters _masters;
    private readonly RestoreTargetLock _claim;
    private readonly TargetShardBatchSender _sender;

    /// <summary>Cancels running batches on disposal. A batch outlives the call that sent it, so that call's token cannot be used.</summary>
    private readonly CancellationTokenSource _disposed = new();
    private CommandBatch _filling;
    private CommandBatch _sent;
    private Task _sending = Task.CompletedTask;
    private long _nextCheckMs = long.MinValue;

    private ClusterRestoreTarget(JobEventLoop loop, ServerConnectionOptions access, TargetClusterOptions options, TargetMasters masters)
    {
        (_loop, _access, _options, _masters) = (loop, access, options, masters);
        (_filling, _sent) = (new(masters.Placement), new(masters.Placement));
        _claim = new RestoreTargetLock(loop, _masters, options);
        _sender = new TargetShardBatchSender(_masters, _claim, options);
    }

    /// <inheritdoc/>
    public bool HasCatalog => _masters.Shards.Any(shard => shard.MasterInfo.HasCatalog);

    /// <inheritdoc cref="TargetMasters.Placement"/>
    public KeyPlacement Placement => _masters.Placement;

    /// <summary>Null if a rule of time series may link any two keys of the target, because it has no slots or only one shard.</summary>
    public KeyPlacement? PlacementIfSharded => _masters is { HasSlots: true, Shards: not [{ MasterInfo.AllowsRulesAcrossSlots: true }] } ? Placement : null;

    public bool IsFull => _filling.IsFull;

    /// <summary>Connects to the masters of the restore's target cluster, without writing anything to them.</summary>
    public static async Task<ClusterRestoreTarget> OpenAsync(
        JobEventLoop loop, ServerConnectionOptions access, TargetClusterOptions options, CancellationToken stop)
    {
        var masters = new TargetMasters(loop, access, options.UnavailableTimeoutMs) { FollowedGeneration = options.Standby?.Generation ?? 0 };
        await masters.RetryAsync(() => Task.CompletedTask, stop);
        return new ClusterRestoreTarget(loop, access, options, masters);
    }

    public static bool IsMark(ReadOnlySpan<byte> key) => ImportMarkerKeys.IsKey(key);

    public async Task<TargetClusterState> InspectAsync(CancellationToken stop)
    {
        await DrainAsync(stop);
        TargetClusterState? state = null;
        await _masters.RetryAsync(async () => state = await ReadStateAsync(stop), stop);
        return state!;
    }

    /// <summary>
    /// Begins a restore or copy on the target: sets a key in every shard that marks the job as unfinished, and stops any earlier run that is still writing.
    /// A copy turns import-mode on. A restore turns it off, in case it replaces a copy.
    /// </summary>
    public Task BeginAsync(CancellationToken stop)
    {
        _claim.IsWriting = true;
        return _options.Standby is not null ? _claim.RetryAsync(() => Task.CompletedTask, stop)
            : _options.ReplaysLog ? _claim.RetryAsync(() => _masters.SendToEmptyShardsAsync([SetImportMode("yes")], stop), stop)
            : BroadcastAsync([SetImportMode("no")], stop);
    }

    /// <summary>Gives a standby's progress what the markers say. If that is enough to resume, <see cref="BeginAsync"/> throws if they have changed.</summary>
    /// <param name="start">After a switch: the position of the cluster until a follower has begun to apply a step. Otherwise null.</param>
    /// <param name="stop">Cancels the wait for the masters.</param>
    public Task InheritStandbyAsync(StandbyPosition? start, CancellationToken stop) => _masters.RetryAsync(
        async () =>
        {
            var found = await _masters.ReadMarkersAndRefreshAsync(stop);
            var markers = found.Values.Select(JobMarkerKeyValue.Parse).ToList();
            var own = markers.FindAll(marker => marker.Description == _options.Description);
            var canResume = (own.Count == markers.Count && _options.Standby!.TryInherit(own)) || (start is not null && _options.Standby!.TryBegin(start, own));
            _claim.Inherited = canResume ? found : null;
        },
        stop);

    /// <summary>Reads a standby's functions and search indexes, which are those of its primary.</summary>
    public async Task<ReplayStreamState> ReadDefinitionsAsync(CancellationToken stop)
    {
        ReplayStreamState state = default;
        await _masters.RetryAsync(
            async () =>
            {
                var connection = _masters.Shards[0].Connection;
                var libraries = FunctionLibrarySet.Of((await connection.RequireAsync(["FUNCTION", "DUMP"], stop)).Bytes);
                var requests = (await connection.RequireAsync(["STANDBY", "INDEXES"], stop)).Items;
                var indexes = IndexDefinitionSet.Of(requests.Select(request => request.Items.Select(word => word.Bytes).ToArray()));
                state = new ReplayStreamState(Database: 0, libraries, indexes, ContinuesRedis88: false);
            },
            stop);
        return state;
    }

    public Task CheckAsync(TargetCapacityCheck check, CancellationToken stop) =>
        _masters.RetryAsync(() => _masters.EachAsync(shard => check.RunAsync(shard, stop)), stop);

    public void Write(int database, in RequestArguments command) => _filling.Add(database, command);

    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => _filling.AddString(database, key, value);

    public async ValueTask MakeRoomAsync(CancellationToken stop)
    {
        await _sending.WaitAsync(stop);
        if (_filling.Count == 0)
        {
            return;
        }

        stop.ThrowIfCancellationRequested();
        (_filling, _sent, _nextCheckMs) = (_sent, _filling, long.MinValue);
        _filling.Scale = _claim.BatchScale;
        _sending = _sender.ApplyAsync(_sent, _disposed.Token);
    }

    public Task ClearAsync(SlotSet slots, int? database, CancellationToken stop) => RemoveAsync(slots, database, glob: null, stop);

    /// <summary>Removes the keys of some slots from all databases: those that match a pattern, or all.</summary>
    public Task ClearMatchingAsync(byte[]? glob, SlotSet slots, CancellationToken stop) => RemoveAsync(slots, database: null, glob, stop);

    /// <summary>Removes the large values that an interrupted restore had begun to build.</summary>
    public Task ClearPartialValuesAsync(CancellationToken stop) => ClearMatchingAsync([.. ImportMarkerKeys.PartialValuePrefix, (byte)'*'], SlotSet.All, stop);

    /// <inheritdoc cref="LostShardDefinitions"/>
    public async Task SupplyDefinitionsAsync(SlotSet slots, IndexDefinitionSet indexes, CancellationToken stop)
    {
        await DrainAsync(stop);
        await new LostShardDefinitions(_masters, _claim, slots).SupplyAsync(indexes, stop);
    }

    /// <inheritdoc cref="SettingsRestorer.ApplyAsync"/>
    public async Task<Dictionary<string, string>> ConfigureAsync(IEnumerable<string> settings, CancellationToken stop)
    {
        await DrainAsync(stop);
        return await new SettingsRestorer(_masters).ApplyAsync(settings, stop);
    }

    /// <inheritdoc cref="SettingsRestorer.ProtectAsync"/>
    public async Task<string?> ProtectAsync(IEnumerable<string> settings, CancellationToken stop)
    {
        await DrainAsync(stop);
        return await new SettingsRestorer(_masters).ProtectAsync(settings, stop);
    }

    /// <summary>Executes commands on every shard of the target. If a shard refuses one, throws immediately; the target can still be used afterwards.</summary>
    public async Task BroadcastAsync(IReadOnlyList<OwnedRequestArguments> commands, CancellationToken stop)
    {
        await DrainAsync(stop);
        await _claim.RetryAsync(
            async () =>
            {
                await _masters.EachAsync(shard => _claim.RunAsync(shard, Transaction(shard), stop));
                await _masters.SendToEmptyShardsAsync(commands, stop);
                await _masters.EachAsync(shard => shard.CheckRoleAsync(stop));
            },
            stop);

        ShardTransaction Transaction(TargetShard shard)
        {
            var transaction = new ShardTransaction
            {
                Describe = NameAt,
                OnError = (index, error) =>
                {
                    if (NameAt(index) != "FUNCTION DELETE" || error != "ERR Library not found")
                    {
                        throw shard.Refusal(NameAt(index), error);
                    }
                },
            };
            foreach (var command in commands)
            {
                RequestWriter.Write(transaction.Next(0), command.View);
            }

            return transaction;
        }

        // Name only the command in messages: its arguments may be secrets or payloads. The SET of the marker key counts as part of the last one.
        string NameAt(int index)
        {
            var command = commands[Math.Min(index, commands.Count - 1)];
            var shownWords = ReplicatedSearchCommands.IsCommand(command.View[0]) ? 1 : Math.Min(2, command.View.Count);
            return string.Join(' ', Enumerable.Range(0, shownWords).Select(i => Encoding.Latin1.GetString(command.View[i]).ToUpperInvariant()));
        }
    }

    /// <summary>
    /// Sets the search index definitions on the target cluster. Sends no definitions if there is nothing to create or drop, so that data without indexes can be
    /// restored to a release that lacks search.
    /// </summary>
    public async Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop)
    {
        if (!indexes.IsEmpty || (!_options.KeepsOtherIndexes && await HasIndexesAsync(stop)))
        {
            await BroadcastAsync([indexes.ToCommand(_options.KeepsOtherIndexes)], stop);
        }
    }

    public async Task<SlotSet> CommitAsync(CancellationToken stop)
    {
        await DrainAsync(stop);
        if (_loop.NowMs >= _nextCheckMs)
        {
            await _claim.CheckAsync(stop);
            _nextCheckMs = _loop.NowMs + IdleCheckIntervalMs;
        }

        return _sender.TakeLost();
    }

    /// <inheritdoc cref="JobMarkerKeyValue.LeftOut"/>
    public string LeftOut
    {
        get => _claim.LeftOut;
        set => _claim.LeftOut = value;
    }

    /// <summary>
    /// Records on the target cluster whether it holds a complete copy of the data (<see cref="UnfinishedJobMarker.IsComplete"/>). Any data loss on the target
    /// resets the flag.
    /// </summary>
    public async Task SetCompleteAsync(bool isComplete, CancellationToken stop)
    {
        await DrainAsync(stop);
        _claim.IsComplete = isComplete && _claim.Lost.IsEmpty;
        if (!_claim.IsComplete)
        {
            _options.Standby?.Invalidate();
        }

        await _claim.RunEverywhereAsync(_ => new(), stop);
    }

    /// <summary>
    /// Stores on the target cluster how far the suspended restore or copy has got (<see cref="UnfinishedJobMarker.SuspendedAt"/>), unless the target has lost
    /// writes since the last commit. Any later write clears the stored position.
    /// </summary>
    public async Task SuspendAsync(string position, CancellationToken stop)
    {
        _claim.Suspension = (position, (await InspectAsync(stop)).Keys);
        try
        {
            await _claim.RunEverywhereAsync(_ => new(), stop);
        }
        finally
        {
            _claim.Suspension = null;
        }
    }

    /// <summary>
    /// Turns import-mode off, and then removes the keys that mark the restore or copy as unfinished. If <see cref="BeginAsync"/> was not called, this ends the
    /// job that another run began.
    /// </summary>
    public async Task FinishAsync(CancellationToken stop)
    {
        await DrainAsync(stop);
        var hasBegun = _claim.IsWriting;
        await _claim.CheckAsync(stop);
        RefuseLoss();
        _claim.IsWriting = false;
        await BroadcastAsync([SetImportMode("no")], stop);
        RefuseLoss();
        await _claim.RemoveMarksAsync(stop);

        void RefuseLoss()
        {
            if (hasBegun && !_claim.Lost.IsEmpty)
            {
                throw new BackupException(BackupFailureKind.Unreachable,
                    $"The target has lost data just before the end of the {_options.Job}, and stays marked as incomplete. Run this again.");
            }
        }
    }

    public void Dispose()
    {
        _disposed.Cancel();
        _masters.Dispose();
    }

    private static OwnedRequestArguments SetImportMode(string value) =>
        new([.. ((string[])["CONFIG", "SET", "import-mode", value]).Select(Encoding.ASCII.GetBytes)]);

    /// <summary>Converts an ACL user name to the form in which it appears in ACL LIST lines: its UTF-8 bytes, read as Latin-1.</summary>
    private static string AsLatin1(string name) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(name));

    private async Task DrainAsync(CancellationToken stop)
    {
        await MakeRoomAsync(stop);
        await _sending.WaitAsync(stop);
    }

    private async Task RemoveAsync(SlotSet slots, int? database, byte[]? glob, CancellationToken stop)
    {
        await DrainAsync(stop);
        _options.Standby?.Invalidate();

        // Use FLUSHALL or FLUSHDB only if all hash slots are to be cleared, because a shard may have received other slots by the time the flush runs. Do not
        // flush if search indexes must be kept, because a flush drops them too.
        var mayFlush = slots.IsAll && glob is null && !(_options.KeepsOtherIndexes && await HasIndexesAsync(stop));
        await new TargetKeyRemover(_masters, _claim, _sender).RunAsync(slots, database, glob, mayFlush, stop);
    }

    /// <summary>Whether the target has search indexes. A release without search answers the query with an error.</summary>
    private async Task<bool> HasIndexesAsync(CancellationToken stop)
    {
        await DrainAsync(stop);
        var hasAny = false;
        await _claim.RetryAsync(() => _masters.EachAsync(AskAsync), stop);
        return hasAny;

        async Task AskAsync(TargetShard shard)
        {
            if (await shard.Connection.CallAsync(["FT._LIST"], stop) is { IsError: false, Items.Count: > 0 })
            {
                hasAny = true;
            }
        }
    }

    private async Task<TargetClusterState> ReadStateAsync(CancellationToken stop)
    {
        var marks = await _masters.ReadMarkersAndRefreshAsync(stop);
        var users = new SortedSet<string>(StringComparer.Ordinal);
        await _masters.EachAsync(async shard =>
        {
            var names = await shard.Connection.RequireAsync(["ACL", "USERS"], stop);
            users.UnionWith(names.Items.Select(name => Encoding.Latin1.GetString(name.Bytes)));
            await shard.CheckRoleAsync(stop);
        });
        var mark = JobMarkerKeyValue.Summarize(marks.Values, _masters.Shards);
        _claim.Inherited = mark?.SuspendedAt is not null && mark.Job == _options.Job ? marks : null;
        var facts = _masters.Shards.Select(shard => shard.MasterInfo).ToList();
        string[] needed = ["default", _access.User, .. facts.Select(master => master.MasterUser)];
        return new TargetClusterState(
            Math.Max(0, facts.Sum(master => master.Keys) - marks.Count),
            facts.Count,
            facts.Min(master => master.Databases),
            mark,
            [.. users],
            [.. needed.Where(name => name.Length > 0).Select(AsLatin1).Distinct()])
        {
            HasRedisAclCategories = facts.All(master => master.HasRedisAclCategories),
            StopsRulesAcrossSlots = PlacementIfSharded is not null
                && !_masters.Shards.All(shard => shard.MasterInfo is { HasQuorum: true, AllowsRulesAcrossSlots: true }),
            EncodingLimits = [.. TargetMasterInfo.EncodingSettings.Select(setting => (setting, facts.Min(master => master.ValueOf(setting))))],
            UnixMs = facts.Min(master => master.UnixMs),
            EvictedKeys = facts.Sum(master => master.EvictedKeys),
            AcceptsRestores = facts.TrueForAll(master => master.AcceptsRestores),
        };
    }
}
