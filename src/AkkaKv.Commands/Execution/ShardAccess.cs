namespace AkkaKv.Commands.Execution;

/// <summary>What clients may do on the master of a shard with a quorum, where reading needs the same right as writing. The host sets it between commands.</summary>
public sealed class ShardAccess
{
    /// <summary>Whether reads wait, as writes do: the master has no lease yet, or does not know yet that it has everything.</summary>
    public bool ReadsWait { get; set; }

    /// <summary>The error for whoever reads or writes; null: both are served.</summary>
    public byte[]? Refusal { get; set; }

    /// <summary>The error for whoever writes.</summary>
    public byte[]? WriteRefusal { get; set; }

    /// <summary>The master has waited for its lease in vain.</summary>
    public static byte[] NoLease { get; } = ErrorText.Fenced.ToArray();

    /// <summary>The master has waited in vain for the others to say what they have.</summary>
    public static byte[] NoCertainty { get; } =
        "NOREPLICAS Too few data nodes are there to know whether this master has every acknowledged write. Nothing was executed."u8.ToArray();

    /// <summary>The master cannot record on its disk which writes it vouches for.</summary>
    public static byte[] NotRecorded { get; } = "NOREPLICAS This master cannot write quorum.json; see its log. Nothing was executed."u8.ToArray();

    /// <summary>What is written now would not be kept by a majority.</summary>
    public static byte[] NoMajority { get; } = "NOREPLICAS Fewer than a majority of the data nodes are there. Nothing was executed."u8.ToArray();
}
