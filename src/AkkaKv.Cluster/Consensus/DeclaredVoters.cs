namespace AkkaKv.Cluster.Consensus;

/// <summary>
/// The configured voters, by id. A leader needs a majority of them, however many are alive or known, so one epoch cannot have two leaders. Redis counts all
/// known sentinels instead, including decommissioned ones until SENTINEL RESET.
/// </summary>
public sealed class DeclaredVoters : IVoters
{
    private readonly SortedSet<string> _ids;
    private readonly HashSet<string> _redisSentinels;

    private DeclaredVoters(IEnumerable<string> ids, IEnumerable<string> redisSentinels)
    {
        _redisSentinels = new HashSet<string>(redisSentinels, StringComparer.Ordinal);
        _ids = new SortedSet<string>(ids.Concat(_redisSentinels), StringComparer.Ordinal);
        if (_ids.Count == 0)
        {
            throw new ArgumentException("There must be at least one voter.", nameof(ids));
        }
    }

    /// <summary>Creates a set of voters from their ids.</summary>
    public static DeclaredVoters Of(params IEnumerable<string> ids) => new(ids, []);

    /// <summary>Creates a set of voters that includes Redis Sentinels.</summary>
    public static DeclaredVoters Of(IEnumerable<string> ids, IEnumerable<string> redisSentinels) => new(ids, redisSentinels);

    /// <summary>The number of sentinels that are configured as voters.</summary>
    public int Count => _ids.Count;

    /// <summary>The number of votes that make a majority of the voters. Two candidates cannot both get this many in one epoch.</summary>
    public int Majority => (_ids.Count / 2) + 1;

    /// <inheritdoc/>
    bool IVoters.AreDiscovered => false;

    /// <summary>Whether any voter is a Redis Sentinel.</summary>
    public bool HasRedisSentinels => _redisSentinels.Count > 0;

    /// <summary>Whether this voter is a Redis Sentinel, which is reached over RESP.</summary>
    public bool IsRedisSentinel(string id) => _redisSentinels.Contains(id);

    /// <summary>Whether the sentinel with the given id is a voter, whose down reports and votes count.</summary>
    public bool Includes(string id) => _ids.Contains(id);

    /// <summary>A sentinel's place, from 0, in an order that begins with the given one. Those without a vote come last.</summary>
    public int PlaceOf(string id, string firstId) => id == firstId ? 0 : 1 + _ids.Where(voter => voter != firstId).TakeWhile(voter => voter != id).Count();
}
