using AkkaKv.Cluster;

namespace AkkaKv.Sentinel.Fencing;

/// <summary>
/// The sequence number (epoch) of a master in a shard with a quorum. A sentinel grants each number only once, to one node for one term as master, and persists
/// the grant before it answers. Any two majorities share a sentinel, so the numbers are unique and increasing.
/// </summary>
/// <param name="Number">The largest epoch that this sentinel has granted; 0: none.</param>
/// <param name="Holder">The run id and term of the master to which the epoch was granted.</param>
/// <param name="IsEstablished">Whether the quorum has ever acknowledged writes. If so, a master must have the data of a majority of the data nodes.</param>
public sealed record MasterEpoch(long Number, string Holder, bool IsEstablished)
{
    /// <summary>The master epoch of a shard that has never had a master with a quorum.</summary>
    public static readonly MasterEpoch None = new(0, "", IsEstablished: false);

    /// <summary>Whether the master that sent a lease request may have the epoch that it asks for.</summary>
    public bool Allows(LeaseRequest request) =>
        request.Epoch == 0 ? !IsEstablished : request.Epoch > Number || (request.Epoch == Number && NameOf(request) == Holder);

    /// <summary>Returns the sentinel's record of the shard's master epoch as it will be once the given lease request is granted.</summary>
    public MasterEpoch After(LeaseRequest request) =>
        request.Epoch == 0 ? this : new MasterEpoch(request.Epoch, NameOf(request), IsEstablished || request.Establishes);

    /// <summary>
    /// Returns the master epoch state after a user has accepted a data loss. The next master then need not prove that it has the acknowledged writes, just like
    /// a new shard's first master.
    /// </summary>
    public MasterEpoch AfterLoss() => new(Number + 1, "", IsEstablished: false);

    /// <summary>
    /// Merges this master epoch state with the one that another sentinel reports. Once the quorum has acknowledged writes, <c>IsEstablished</c> stays set in
    /// later epochs, even if the reporting sentinel does not know of those writes. Only a user's acceptance of data loss clears it.
    /// </summary>
    public MasterEpoch After(MasterEpoch heard)
    {
        if (heard.Number > Number)
        {
            return heard with { IsEstablished = heard.IsEstablished || (IsEstablished && !heard.IsAfterLoss) };
        }

        return heard.Number == Number && heard.Holder == Holder && heard.IsEstablished ? heard : this;
    }

    private bool IsAfterLoss => Holder.Length == 0;

    private static string NameOf(LeaseRequest request) => $"{request.RunId}:{request.Term}";
}
