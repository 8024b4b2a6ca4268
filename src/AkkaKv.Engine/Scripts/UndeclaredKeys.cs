namespace AkkaKv.Engine.Scripts;

/// <summary>What the discarded runs of a request's scripts have needed beyond the request's own keys.</summary>
internal sealed class UndeclaredKeys
{
    /// <summary>The keys to lock, in the order in which they were reached.</summary>
    public List<byte[]> Keys { get; } = [];

    public HashSet<int> Databases { get; } = [];

    /// <summary>Whether all keys of all shards must be locked against writes.</summary>
    public bool ListsKeys { get; set; }

    /// <summary>Whether they must be locked against reads too.</summary>
    public bool Flushes { get; set; }

    /// <summary>Whether the request must run tentatively even without a script, because a rule of a time series leads to another slot.</summary>
    public bool FollowsRules { get; set; }

    /// <summary>How many calls the last run had made before it missed something.</summary>
    public int Progress { get; set; }

    /// <summary>How many runs have got no further than the one before, as when a script names its keys by a Lua variable that outlives it.</summary>
    /// <remarks>All count, not only those in a row, because such a script gets further by chance in between.</remarks>
    public int Stalls { get; private set; }

    /// <summary>Whether a shard was above <c>maxmemory</c>. As in Redis, a script then runs, unless its first write may take memory.</summary>
    public bool LacksMemory { get; set; }

    /// <summary>The seed of the last run's random choices. With another, SPOP would lead the next run to other keys.</summary>
    public ulong? Seed { get; set; }

    /// <summary>The error of a call that no further run would get past; otherwise null.</summary>
    public string? RefusedCall { get; init; }

    /// <summary>The request's reply after such a call.</summary>
    public string? Refusal => RefusedCall is null ? null : $"{RefusedCall.TrimEnd('.')}. Nothing was executed";

    /// <summary>How many runs were discarded.</summary>
    public int Runs { get; private set; } = 1;

    /// <summary>How many of them had the key of their first missed call, and lacked only its reply. A copy of the key would have spared those.</summary>
    public int RunsForReplies { get; set; }

    /// <summary>Whether the last findings are those of a scout, which say nothing about the runs' progress.</summary>
    public bool IsOfScout { get; init; }

    public ScoutSchedule Scouting { get => field ??= new(); private set; }

    /// <summary>Adds what the runs before these have missed.</summary>
    /// <param name="earlier">Their findings.</param>
    /// <param name="hadSameData">Whether the last two runs had the same data, so that the later one should have got further.</param>
    public void Add(UndeclaredKeys earlier, bool hadSameData)
    {
        Scouting = earlier.Scouting;
        if (IsOfScout)
        {
            Scouting.AfterScout();
            Progress = earlier.Progress;
        }
        else
        {
            Scouting.AfterRun(Progress, earlier.Progress, hasMissedKey: RunsForReplies == 0);
            Stalls = hadSameData && Progress <= earlier.Progress ? 1 : 0;
        }

        Keys.InsertRange(0, earlier.Keys);
        Databases.UnionWith(earlier.Databases);
        Runs += earlier.Runs;
        Stalls += earlier.Stalls;
        RunsForReplies += earlier.RunsForReplies;
        LacksMemory |= earlier.LacksMemory;
        ListsKeys |= earlier.ListsKeys;
        FollowsRules |= earlier.FollowsRules;
        Flushes |= earlier.Flushes;
    }
}
