using AkkaKv.Node.Operations;

namespace AkkaKv.Router.Searching;

/// <summary>The router's own errors for commands about search indexes.</summary>
internal static class SearchErrors
{
    public static RouterError NotCovered { get; } =
        new(RouterErrorKind.SlotMoved,
            "TRYAGAIN The shards have not searched every slot exactly once, because slots are moving or have no shard; no partial result is given");

    public static RouterError Unconfirmed { get; } =
        new(RouterErrorKind.NoMaster, "TRYAGAIN A master cannot confirm that the data which it has searched are committed; no partial result is given");

    public static RouterError NotUnderstood { get; } =
        RouterErrors.Refused("ERR The shards interpret this command differently; check that all nodes have the same release and the same search settings");

    public static RouterError PartsTooLarge { get; } =
        RouterErrors.Refused(
            "ERR The shards' results together exceed 1 GB or client-query-buffer-limit; narrow the query, lower its LIMIT or ask for fewer fields");

    public static RouterError IndexMissing(string shard) =>
        RouterErrors.Refused(
            $"ERR Shard '{shard}' lacks this index or alias, which other shards have; repeat the command that created or dropped it through the router");

    public static RouterError DefinitionsDiffer(string shard, string other) => RouterErrors.Refused(
        $"ERR Shards '{shard}' and '{other}' define this index differently; repeat the last FT.ALTER or FT.ALIASUPDATE through the router, "
            + $"or drop the index and create it again");

    public static RouterError PartlyChanged(string reason) =>
        new(RouterErrorKind.UnknownOutcome,
            $"UNKNOWNOUTCOME The command may have taken effect at some shards only; repeat it to bring all to the same state. One shard failed: {reason}");
}
