using System.Collections.Frozen;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing.Shards;

/// <summary>To which shards a command goes.</summary>
public enum SpreadTo
{
    /// <summary>To the one that has its keys, which must be of one slot; without keys to any.</summary>
    OneShard,

    /// <summary>To every shard that has some of its keys, to each with those.</summary>
    Parts,

    /// <summary>To all.</summary>
    EveryShard,

    /// <summary>To those that the client has talked to.</summary>
    KnownShards,

    /// <summary>To the one that the cursor names.</summary>
    Cursor,

    /// <summary>To none.</summary>
    Nowhere,
}

/// <summary>How one reply is made of those of several shards. An error of one of them is the reply, unless one success is enough or another shard may have changed something.</summary>
public enum JoinBy
{
    /// <summary>There is one reply.</summary>
    Nothing,

    /// <summary>The sum of numbers.</summary>
    Sum,

    /// <summary>The smallest number, or of arrays of numbers the smallest at each place.</summary>
    Minimum,

    /// <summary>The first one; all must have succeeded.</summary>
    AllSucceed,

    /// <summary>The first that is no error.</summary>
    OneSucceeds,

    /// <summary>One array with the elements of all.</summary>
    Elements,

    /// <summary>One array with the elements in the order in which their keys stood in the request.</summary>
    Values,

    /// <summary>One that is not null.</summary>
    AnyValue,

    /// <summary>INFO, with the sums of what can be summed up.</summary>
    Info,
}

/// <summary>What becomes of a command behind a router of several shards.</summary>
/// <param name="To">Where it goes.</param>
/// <param name="Join">How its replies become one.</param>
public sealed record Spread(SpreadTo To, JoinBy Join)
{
    /// <summary>Whether it may go over a connection that several clients use.</summary>
    public SharedUse Use { get; private init; }

    /// <summary>Whether a command that goes to several shards changes something there.</summary>
    public bool Changes { get; private init; }

    /// <summary>How most commands are treated.</summary>
    public static readonly Spread Usual = new(SpreadTo.OneShard, JoinBy.Nothing);

    /// <summary>
    /// The commands that are treated differently, by their full names. Where Redis gives clients a tip (COMMAND, request_policy and response_policy), a test compares it with this list.
    /// </summary>
    private static readonly FrozenDictionary<string, Spread> Others = new (string Names, Spread Spread)[]
    {
        ("exists touch", new(SpreadTo.Parts, JoinBy.Sum)),
        ("del unlink", new(SpreadTo.Parts, JoinBy.Sum) { Changes = true }),
        ("mget", new(SpreadTo.Parts, JoinBy.Values)),
        ("mset", new(SpreadTo.Parts, JoinBy.AllSucceed) { Changes = true }),
        ("dbsize slowlog|len", new(SpreadTo.EveryShard, JoinBy.Sum)),
        ("keys", new(SpreadTo.EveryShard, JoinBy.Elements)),
        ("randomkey", new(SpreadTo.EveryShard, JoinBy.AnyValue)),
        ("script|exists", new(SpreadTo.EveryShard, JoinBy.Minimum)),
        ("script|kill function|kill", new(SpreadTo.EveryShard, JoinBy.OneSucceeds)),
        ("info", new(SpreadTo.EveryShard, JoinBy.Info)),
        ("wait waitaof", new(SpreadTo.KnownShards, JoinBy.Minimum)),
        ("scan", new(SpreadTo.Cursor, JoinBy.Nothing)),
        ("psync sync replconf replicaof slaveof failover shutdown", new(SpreadTo.Nowhere, JoinBy.Nothing)),
        (
            "flushall flushdb swapdb script|load script|flush function|load function|delete function|flush function|restore config|set config|resetstat config|rewrite memory|purge slowlog|reset "
            + "latency|reset acl|setuser acl|deluser acl|load acl|save client|pause client|unpause save bgsave bgrewriteaof",
            new(SpreadTo.EveryShard, JoinBy.AllSucceed) { Changes = true }),
    }.SelectMany(row => row.Names.Split(' ').Select(name => KeyValuePair.Create(name, row.Spread))).ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>What becomes of the command of this full name, in lower case: <c>get</c>, <c>script|load</c>.</summary>
    public static Spread Of(string name) => Others.GetValueOrDefault(name, Usual) with { Use = SharedCommands.Of(name) };
}

/// <summary>Knows where keys stand in requests, and what becomes of each command. The router's core does not know the command table.</summary>
public interface IRequestPlaces
{
    /// <summary>Says what becomes of a request and puts the places of its keys into <paramref name="keys"/>, which is empty.</summary>
    Spread Find(in Protocol.Arguments request, List<int> keys);
}
