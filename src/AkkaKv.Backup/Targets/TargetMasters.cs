using System.Text;
using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// The connections to all masters of the target cluster that own slots. After any failure, every connection is replaced, which keeps recovery to a single code
/// path.
/// </summary>
internal sealed class TargetMasters(JobEventLoop loop, ServerConnectionOptions access, long? patienceMs) : IDisposable
{
    private const long RetryDelayMaxMs = 500;
    private const long FirstWarningMs = 2_000;
    private const long WarningIntervalMs = 30_000;

    /// <summary>An attempt that seems to take longer may include a pause of this process, which says nothing about the target.</summary>
    private const long CountedAttemptMaxMs = 20_000;

    private readonly ClusterFinder _finder = new(loop, access);
    private readonly int[] _owners = new int[KeySlot.Count];
    private bool _hasConnected;

    /// <summary>The connected shards. Each reconnection creates a new list; empty while there is no connection.</summary>
    public IReadOnlyList<TargetShard> Shards { get; private set; } = [];

    /// <summary>The target's placement rules at the first connection. A change ends the job, whose prepared commands have their slots by these.</summary>
    public KeyPlacement Placement { get; private set; } = KeyPlacement.None;

    /// <summary>Whether the target has a slot map, even with only one shard.</summary>
    public bool HasSlots { get; private set; }

    /// <summary>For a standby's follower: the generation, without which the masters refuse its writes; 0 for any other job.</summary>
    public long FollowedGeneration { get; init; }

    public int IndexOfOwner(int slot) => _owners[slot];

    public TargetShard OwnerOf(int slot) => Shards[_owners[slot]];

    public TargetShard OwnerOf(string key) => OwnerOf(Placement.SlotOf(Encoding.UTF8.GetBytes(key)));

    /// <summary>
    /// Runs an operation against the target's masters, connecting first if necessary. After a transient failure, reconnects and runs it again.
    /// </summary>
    public async Task RetryAsync(Func<Task> step, CancellationToken stop)
    {
        long? lastFailureMs = null;
        var failingMs = 0L;

        // A job that cannot even begin says why at once. Later, short interruptions such as slot moves are normal and not worth a line.
        var warningAfterMs = _hasConnected ? FirstWarningMs : 0;
        for (var delayMs = 5L; ; delayMs = Math.Min(2 * delayMs, RetryDelayMaxMs))
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                if (Shards.Count == 0)
                {
                    await ConnectAsync(stop);
                    _hasConnected = true;
                }

                await step();
                return;
            }
            catch (Exception e)
            {
                Dispose();
                failingMs += Math.Min(loop.NowMs - (lastFailureMs ?? loop.NowMs), CountedAttemptMaxMs);
                lastFailureMs = loop.NowMs;
                if (e is not BackupException { IsTransient: true })
                {
                    throw;
                }

                if (failingMs >= patienceMs)
                {
                    throw new BackupException(BackupFailureKind.Unreachable, $"Gave up waiting for the target after {failingMs / 1000} s: "
                        + $"{e.Message.TrimEnd('.')}. Check the address and that the target serves, then run the command again");
                }

                if (failingMs >= warningAfterMs)
                {
                    loop.Log.Warning("Waiting for the target: {0}", e.Message);
                    warningAfterMs = failingMs + WarningIntervalMs;
                }
            }

            await loop.DelayAsync(delayMs, stop);
        }
    }

    /// <summary>Runs an operation on all of the target's masters concurrently, and waits for all of them even if one fails.</summary>
    public Task EachAsync(Func<TargetShard, Task> step) => Task.WhenAll(Shards.Select(step));

    /// <summary>
    /// Returns the values of all keys that mark an unfinished restore or copy on the target, and then refreshes each master's INFO and settings.
    /// </summary>
    public async Task<SortedDictionary<string, string>> ReadMarkersAndRefreshAsync(CancellationToken stop)
    {
        var marks = new SortedDictionary<string, string>(StringComparer.Ordinal);
        await EachAsync(async shard =>
        {
            foreach (var (key, value) in await shard.FindMarksAsync(stop))
            {
                marks[key] = value;
            }
        });
        await EachAsync(shard => shard.RefreshMasterInfoAsync(stop));
        return marks;
    }

    /// <summary>
    /// Sends commands to the target cluster's shards that own no slots. Such a shard copies users and settings from the cluster only when it starts importing
    /// its first slots, so it would otherwise miss a change made during that import.
    /// </summary>
    public async Task SendToEmptyShardsAsync(IReadOnlyList<OwnedRequestArguments> commands, CancellationToken stop)
    {
        foreach (var master in (await _finder.FindAsync(stop)).Masters.Where(master => Shards.All(shard => shard.Name != master.Shard)))
        {
            try
            {
                using var connection = await TargetShard.ConnectAsync(loop, access, master.Address, stop);
                foreach (var command in commands)
                {
                    var request = new OutputBuffer();
                    RequestWriter.Write(request, command.View);
                    connection.Send(request);
                    await connection.ReadAsync(stop);
                }
            }
            catch (BackupException e)
            {
                loop.Log.Debug("Skipping shard {0}, which has no slots: {1}", master.Shard, e.Message);
            }
        }
    }

    /// <summary>Closes the connections to the target's masters. The next operation reconnects.</summary>
    public void Dispose()
    {
        foreach (var shard in Shards)
        {
            shard.Dispose();
        }

        Shards = [];
    }

    private async Task ConnectAsync(CancellationToken stop)
    {
        var layout = await _finder.FindAsync(stop);
        if (!layout.HasCheckpoints)
        {
            throw new BackupException(BackupFailureKind.Usage,
                $"{access.Address} cannot be a target: it is Redis, Valkey or an earlier release of AkkaKv. Use a target that runs this release.");
        }

        var shards = new List<TargetShard>();
        (Shards, HasSlots) = (shards, layout.IsSharded);
        await Task.WhenAll(
            layout.Masters.Where(master => !master.Slots.IsEmpty).Select(async master => shards.Add(await TargetShard.OpenAsync(loop, access, master, stop))));
        if (FollowedGeneration > 0)
        {
            await EachAsync(shard => shard.Connection.RequireAsync(["STANDBY", "FOLLOW", $"{FollowedGeneration}"], stop));
        }

        if (shards.Any(shard => shard.Slots.IsEmpty) || shards.Sum(shard => shard.Slots.Count) != KeySlot.Count
            || !new SlotSet(shards.SelectMany(shard => shard.Slots.Ranges)).IsAll)
        {
            throw new BackupException(BackupFailureKind.Unreachable,
                "Not every slot of the target has exactly one master: a shard is down or missing, or slots are moving. akkakv status shows which.");
        }

        if (shards.Select(shard => shard.Slots.Placement).Distinct().ToList() is not [var placement])
        {
            throw new BackupException(BackupFailureKind.Unreachable, "The target's masters have different placement rules, because one is being changed.");
        }

        Placement = !_hasConnected || placement.Equals(Placement)
            ? placement
            : throw new BackupException(BackupFailureKind.Other, "The target's placement rules have changed meanwhile. Run this again.");
        for (var index = 0; index < shards.Count; index++)
        {
            foreach (var range in shards[index].Slots.Ranges)
            {
                _owners.AsSpan(range.First, range.Count).Fill(index);
            }
        }
    }
}
