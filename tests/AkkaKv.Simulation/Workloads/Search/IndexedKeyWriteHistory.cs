namespace AkkaKv.Simulation.Workloads.Search;

/// <summary>The committed states that one indexed key may have had while a search was running.</summary>
/// <param name="Versions">The document versions that the key may hold.</param>
/// <param name="MayBeMissing">Whether it is possible that the key holds no document at some time during the search.</param>
/// <param name="MayChange">Whether the search may observe the result of more than one write to the key, so that the key's value is not certain.</param>
internal sealed record PossibleIndexedKeyStates(List<DocumentVersion> Versions, bool MayBeMissing, bool MayChange)
{
    /// <summary>The document version that the key is known to hold for the whole search; null if the key may change or be missing during the search.</summary>
    public DocumentVersion? Certain => MayBeMissing || MayChange ? null : Versions[0];
}

/// <summary>The writes to one indexed key.</summary>
internal sealed class IndexedKeyWriteHistory(WorkloadContext context, string name)
{
    /// <summary>The writes to the key, in order. The first is an artificial deletion that stands for the time before the key existed.</summary>
    private readonly List<DocumentVersion> _writes = [new(0, default) { IsDeletion = true, Confirmed = default(OrderedTimestamp) }];

    public string Name => name;

    public void Add(DocumentVersion write) => _writes.Add(write);

    /// <summary>
    /// The states that the key may have had between the start of a search and now. A write with an unknown outcome counts as possibly taking effect at any time
    /// after it was sent.
    /// </summary>
    public PossibleIndexedKeyStates StatesSince(OrderedTimestamp began)
    {
        var settled = _writes.FindLast(write => write.Confirmed?.Order < began.Order && !context.MayHaveLostSince(write.Sent.Ms));
        var possible = _writes.FindAll(write => !write.IsRefused && !(write.Confirmed?.Order < settled?.Sent.Order));
        var versions = possible.FindAll(write => !write.IsDeletion && !(began.Ms > write.Confirmed?.Ms + write.TtlMs + context.ClockMarginMs));
        return new PossibleIndexedKeyStates(
            versions, MayBeMissing: versions.Count == 0 || versions.Count < possible.Count || versions.Exists(MayVanish), MayChange: possible.Count > 1);
    }

    public override string ToString() => $"{name} with the writes {string.Join("; ", _writes.Skip(1).Where(write => !write.IsRefused).TakeLast(4))}";

    private bool MayVanish(DocumentVersion write) =>
        context.Target.MayEvict(hasExpiry: write.TtlMs is not null) || context.Queue.NowMs >= write.Sent.Ms + write.TtlMs - context.ClockMarginMs;
}
