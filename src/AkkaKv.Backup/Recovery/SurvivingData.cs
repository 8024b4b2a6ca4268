using AkkaKv.Slots;

namespace AkkaKv.Backup.Recovery;

/// <summary>One shard's best surviving copy.</summary>
/// <param name="Name">The shard's name; null if the files do not say that they belong to one.</param>
/// <param name="Directory">The copy.</param>
/// <param name="Slots">The slots whose keys are taken from it.</param>
internal sealed record SurvivingShard(string? Name, ServerDirectory Directory, SlotSet Slots);

/// <summary>Decides what is taken from the directories of stopped servers, and says what is lost. It changes no file.</summary>
/// <remarks>
/// The newest slot map in any directory says which shard owns a slot, so keys that a shard has kept after a move do not come back. That map may be older than
/// the logs, so the slots of an unfinished move are taken from both its shards. Each shard's copy is the one that an election would prefer.
/// </remarks>
internal sealed class SurvivingData : IDisposable
{
    /// <summary>The machines of one shard. A cluster with no more cannot have had a second.</summary>
    private const int ShardMachines = 3;

    private readonly List<ServerDirectory> _directories = [];

    public IReadOnlyList<ServerDirectory> Directories => _directories;

    public List<SurvivingShard> Shards { get; } = [];

    public SurvivingCatalog Catalog { get; private set; } = new(null);

    /// <summary>The settings to restore, at first all of the catalog's.</summary>
    public List<string> Settings { get; } = [];

    /// <summary>What is taken from where, and which recent writes may be missing; one sentence each.</summary>
    public List<string> Findings { get; } = [];

    /// <summary>What is lost beyond the last writes, which the operator must accept; one sentence each.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>Reads and verifies the directories.</summary>
    /// <exception cref="BackupException">One cannot be read, none has data, or they belong to several clusters.</exception>
    public static async Task<SurvivingData> OpenAsync(JobEventLoop loop, IEnumerable<string> paths, CancellationToken stop)
    {
        var data = new SurvivingData();
        try
        {
            foreach (var path in paths.Distinct())
            {
                data._directories.Add(await ServerDirectory.OpenAsync(loop, path, stop));
                await data._directories[^1].OpenCopiesAsync(loop, data._directories.Add, stop);
            }

            data.Plan();
            return data;
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    public void Dispose() => _directories.ForEach(directory => directory.Dispose());

    /// <summary>A deposed master may have more writes than its successor, but none of them was acknowledged.</summary>
    private static ServerDirectory ChooseBest(IReadOnlyList<ServerDirectory> copies)
    {
        var hasEpochs = copies.All(copy => copy.Epoch is not null);
        return copies.MaxBy(copy => (hasEpochs ? copy.Epoch : 0, copy.Chain.Position?.Offset ?? 0, copy.Chain.Damage is null, copy.WrittenAtMs))!;
    }

    private void Plan()
    {
        if (_directories.Where(one => ClusterIds.IsId(one.Cluster.ClusterId)).DistinctBy(one => one.Cluster.ClusterId).ToList() is [var first, var second, ..])
        {
            throw new BackupException(BackupFailureKind.Usage, $"{first.Path} and {second.Path} belong to different clusters. Name those of one");
        }

        Catalog = new SurvivingCatalog(_directories.Select(one => one.Catalog).MaxBy(catalog => catalog?.Version ?? 0));
        Settings.AddRange(Catalog.Settings);
        var map = _directories.Select(one => one.Cluster.Map).MaxBy(known => known?.Version ?? 0);
        var onlyShard = map?.Shards.Where((_, index) => map.IsInUse(index)).ToList() is [var only] ? only : null;

        // The members of a quorum without shards have their cluster's id in common, and nothing else names their shard.
        var groups = _directories.Where(one => one.HasData).GroupBy(one => ShardOf(one) ?? (map is null && one.Epoch is not null ? "" : one.Path));
        foreach (var best in groups.Select(copies => ChooseBest([.. copies])))
        {
            Take(best, ShardOf(best), map);
        }

        if (Shards.Count == 0)
        {
            throw new BackupException(BackupFailureKind.Usage,
                $"{_directories[0].Path} has no data of a shard, because its machine was a spare. Name the directories of the other machines");
        }

        FindMissingSlots(map);
        if (Shards.Count > 1)
        {
            Findings.Add("The shards end at different moments, so a transaction from that time may have taken effect at only some of them. "
                + "Keys that had just been moved count as recent writes of their new shard.");
        }

        string? ShardOf(ServerDirectory one) => one.Shard ?? (ClusterIds.IsId(one.Cluster.ClusterId) ? onlyShard : null);
    }

    private void Take(ServerDirectory copy, string? shard, SlotMap? map)
    {
        var slots = SlotSet.All;
        if (map is not null && shard is not null)
        {
            slots = new SlotSet(map.RangesOf(shard).Concat(map.Moves.Where(move => move.To == shard).SelectMany(move => move.Slots)));
            if (slots.IsEmpty)
            {
                Findings.Add($"{copy.Path} is not used, because {shard} has no slots.");
                return;
            }
        }

        // Without the rules, a key's slot is unknown. Stray keys are better than missing ones.
        Shards.Add(new SurvivingShard(shard, copy, Catalog.Placement is { } placement ? slots.In(placement) : SlotSet.All));
        Findings.Add($"{(slots.IsAll ? "All keys" : $"The keys of {shard} (slots {slots})")} come from {copy.Path}, "
            + $"last written at {UnixTime.Format(copy.WrittenAtMs)}. Writes that it had not received by then are lost.");
        if (copy.Chain.Damage is { } damage)
        {
            Losses.Add($"{damage}. All later writes are lost.");
        }

        if (copy is { Shard: not null, Roster: not null, Epoch: null or 0, Files.Paths.Count: > 1 })
        {
            Losses.Add($"{copy.Path} does not show that it had ever caught up with its shard, so any of its keys may be missing.");
        }
        else if (map is not null && shard is not null && map.SpansOf(shard).Any(span => span.Since > copy.Cluster.Map?.Version))
        {
            Losses.Add($"{copy.Path} had not heard of the last slots that moved to {shard}, so their keys may be missing.");
        }

        if (copy.HasNewerRdb && copy.Roster is null)
        {
            Findings.Add($"{copy.Files.UnusedRdb} is newer than the append-only file, but is not used. "
                + "If the server had appendonly off, name that file instead.");
        }
    }

    private void FindMissingSlots(SlotMap? map)
    {
        if (map is null)
        {
            if (_directories.Exists(one => one.Roster?.Machines.Count > ShardMachines))
            {
                Losses.Add("No directory has a slot map, so it is unknown whether the cluster had further shards, whose keys would be lost.");
            }

            return;
        }

        var unnamed = Shards.Find(shard => shard.Name is null)?.Directory.Path;
        var missing = map.Shards.Where((name, index) => map.HasSlots(index) && !Shards.Exists(shard => shard.Name == name)).ToList();
        foreach (var name in missing)
        {
            var loss = $"No directory of {name} is named, so the keys of the slots {new SlotSet(map.RangesOf(name))} are lost";
            Losses.Add(unnamed is null ? $"{loss}." : $"{loss}, unless {unnamed} has them.");
        }

        foreach (var move in map.Moves.Where(move => !missing.Contains(move.From) && !Shards.Exists(shard => shard.Name == move.To)))
        {
            Losses.Add($"The slots {new SlotSet(move.Slots)} were moving to {move.To}, of which no directory is named. "
                + "If the move had ended, their keys are lost.");
        }
    }
}
