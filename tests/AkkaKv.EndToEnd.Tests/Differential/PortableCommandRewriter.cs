namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Rewrites Redis 7.0's replication stream so that it can be compared verbatim with AkkaKv's. Redis 7.0 propagates some unusual commands unchanged, while
/// AkkaKv uses forms that Redis 8 and Valkey also accept. <see cref="Replication.RedisDataExchangeTests"/> checks the effect of those forms.
/// </summary>
internal static class PortableCommandRewriter
{
    public static List<DifferentialTestCommand> Of(List<DifferentialTestCommand> stream)
    {
        if (!stream.Exists(MayDiffer))
        {
            return stream;
        }

        using EngineUnderTest engine = new();
        List<DifferentialTestCommand> result = [];
        bool isInTransaction = false;
        foreach (DifferentialTestCommand command in stream)
        {
            if (command.Name is "MULTI" or "EXEC")
            {
                isInTransaction = command.Name == "MULTI";
                result.Add(command);
                continue;
            }

            List<DifferentialTestCommand> ours = engine.Repeat(command);
            ours.RemoveAll(own => own.Name == "SELECT" || (isInTransaction && own.Name is "MULTI" or "EXEC"));
            result.AddRange(MayDiffer(command) && ours.Count > 0 ? ours : [command]);
        }

        return result;
    }

    private static bool MayDiffer(DifferentialTestCommand command) =>
        command.Name is "SORT" or "XSETID" or "LREM" or "ZADD" or "ZINCRBY" or "ZUNIONSTORE" or "ZINTERSTORE" or "ZRANGESTORE"
        or "ZREMRANGEBYSCORE" or "GEORADIUS" or "GEORADIUSBYMEMBER" or "GEOSEARCHSTORE";
}
