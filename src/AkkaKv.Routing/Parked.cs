using AkkaKv.Protocol;

namespace AkkaKv.Routing;

/// <summary>What stands between a client and its next reply while there is no master to ask.</summary>
/// <param name="Request">A request that was certainly not executed; null for an answer.</param>
/// <param name="Answer">The answer to a request behind one that was refused: it must not overtake that one's.</param>
/// <param name="Since">When it began to wait, in milliseconds.</param>
internal readonly record struct Parked(OwnedArguments? Request, byte[]? Answer, long Since)
{
    /// <summary>When a node that is no master refused it for the first time; null if none did.</summary>
    public long? RefusedSince { get; init; }

    /// <summary>When the time is over that it may keep its client waiting by its own words; null: it was not sent yet, or does not wait.</summary>
    public long? WaitsUntil { get; init; }

    /// <summary>The client has its answer already: a part of a transaction that is begun again.</summary>
    public bool IsAnswered { get; init; }

    /// <summary>It was sent before, and its connection ended. It may be the reason, so there is no third time.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>It was taken back from an earlier connection, so it precedes whatever the client has sent since.</summary>
    public bool WasSent { get; init; }

    /// <summary>How many bytes it holds.</summary>
    public int Size => Request?.Size ?? Answer!.Length;
}
