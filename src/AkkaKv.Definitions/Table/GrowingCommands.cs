namespace AkkaKv.Definitions.Table;

/// <summary>The commands that may take far more memory than their request has. Each needs a check of <c>maxmemory</c> of its own.</summary>
public static class GrowingCommands
{
    /// <summary>Whether a command stores what it has read from other keys, or takes a size, an offset or a compressed value.</summary>
    public static bool Has(CommandRow row) => row.Has(CommandFlags.DenyOom) && (row.Keys.Count > 1 || row.Name
        is "setrange" or "setbit" or "bitfield" or "restore" or "bf.reserve" or "bf.insert" or "bf.loadchunk" or "cf.reserve" or "cf.insert" or "cf.insertnx"
        or "cf.loadchunk" or "cms.initbydim" or "cms.initbyprob" or "topk.reserve" or "tdigest.create" or "ts.create");
}
