using System.Text;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Runs the same commands against a sharded cluster's router and against one real Redis server, both initially empty, and reports the first difference.
/// </summary>
internal sealed class ShardsDifferentialRun(int redisPort, int routerPort, int respVersion)
{
    private const int DatabasesUsed = 4;

    private static readonly string[][] Readers =
        [["GET"], ["LRANGE", "0", "-1"], ["SMEMBERS"], ["ZRANGE", "0", "-1", "WITHSCORES"], ["HGETALL"], ["XRANGE", "-", "+"], ["PEXPIRETIME"], ["TYPE"]];

    /// <summary>The number of commands that both the router and Redis have executed.</summary>
    public int Compared { get; private set; }

    /// <summary>The number of commands that the router refused because their keys are in several slots.</summary>
    public int Crossing { get; private set; }

    /// <summary>Whether the router may refuse a command for that reason.</summary>
    public bool MayCross { get; init; } = true;

    /// <summary>Runs the steps, and describes the first difference in replies or final data; null if there is none.</summary>
    public string? Difference(IReadOnlyList<CommandOrTransaction> steps)
    {
        using RawConnection redis = new(redisPort);
        using RawConnection router = new(routerPort);
        List<DifferentialTestCommand> first = [DifferentialTestCommand.Of("FLUSHALL"), DifferentialTestCommand.Of("HELLO", $"{respVersion}")];
        redis.Execute(first);
        router.Execute(first);
        return steps.Select(step => Difference(redis, router, step.Requests)).FirstOrDefault(difference => difference is not null)
            ?? DataDifference(redis, router);
    }

    private string? Difference(RawConnection redis, RawConnection router, IReadOnlyList<DifferentialTestCommand> requests)
    {
        List<byte[]> actual = router.Execute(requests);
        if (MayCross && actual.Exists(reply => reply.AsSpan().StartsWith("-CROSSSLOT"u8)))
        {
            Crossing += requests.Count;
            return null;
        }

        Compared += requests.Count;
        List<byte[]> expected = redis.Execute(requests);
        for (int i = 0; i < requests.Count; i++)
        {
            if (!ReplyComparison.Same(requests[i], expected[i], actual[i]))
            {
                return $"reply to {requests[i]}\n  redis-server: {Show(expected[i])}\n  router:       {Show(actual[i])}";
            }
        }

        return null;
    }

    private string? DataDifference(RawConnection redis, RawConnection router)
    {
        for (int database = 0; database < DatabasesUsed; database++)
        {
            if (Difference(redis, router, [DifferentialTestCommand.Of("SELECT", $"{database}"), DifferentialTestCommand.Of("KEYS", "*"),
                DifferentialTestCommand.Of("DBSIZE")]) is { } difference)
            {
                return difference;
            }

            List<DifferentialTestCommand> looks =
                [.. redis.Ask("KEYS", "*").Items.SelectMany(key => Readers.Select(reader => With(reader, key.Bytes.ToArray())))];
            if (Difference(redis, router, looks) is { } inside)
            {
                return inside;
            }
        }

        return null;
    }

    private static DifferentialTestCommand With(string[] reader, byte[] key)
    {
        byte[][] arguments = DifferentialTestCommand.Of(reader).Arguments;
        return new DifferentialTestCommand([arguments[0], key, .. arguments.Skip(1)]);
    }

    private static string Show(byte[] reply) =>
        Encoding.Latin1.GetString(reply.AsSpan(0, Math.Min(400, reply.Length))).Replace("\r\n", "\\r\\n", StringComparison.Ordinal);
}
