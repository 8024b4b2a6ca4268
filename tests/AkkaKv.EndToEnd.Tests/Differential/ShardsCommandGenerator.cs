using AkkaKv.EndToEnd.Tests.Differential.Sessions;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Draws commands of all types of values. Most have all their keys in one slot, of which there are three, one at each shard.</summary>
/// <param name="seed">The seed of the random generator.</param>
internal sealed class ShardsCommandGenerator(int seed)
{
    /// <summary>
    /// Commands that the generator leaves out. Over several shards, a SCAN ends only at the last shard, and SORT with patterns is refused, as in Redis Cluster.
    /// </summary>
    private static readonly string[] Others = ["SCAN", "SORT", "SORT_RO", "COMMAND"];

    /// <summary>Hash tags for a slot in the first, the second and the last shard.</summary>
    private static readonly string[] Tags = ["{b}", "{c}", "{a}"];

    private readonly Random _random = new(seed);

    public List<CommandOrTransaction> Steps(int count) =>
    [
        .. new CommandGenerator(seed, [
            .. StringCommandGenerators.All, .. BitmapCommandGenerators.All, .. KeyCommandGenerators.All, .. ListCommandGenerators.All,
            .. SetCommandGenerators.All, .. SortedSetCommandGenerators.All,
            .. HashCommandGenerators.All,
            .. StreamCommandGenerators.All, .. HyperLogLogCommandGenerators.All, .. GeoCommandGenerators.All, .. MalformedCommandGenerators.All]).Steps(count)
            .Where(step => !step.Requests.Any(request => Others.Contains(request.Name)))
            .Select(Together),
    ];

    private CommandOrTransaction Together(CommandOrTransaction step)
    {
        if (_random.Next(5) == 0)
        {
            return step;
        }

        byte[] tag = ArgumentPool.Bytes(Tags[_random.Next(Tags.Length)]);
        return new CommandOrTransaction([.. step.Requests.Select(request => With(tag, request))]);
    }

    private static DifferentialTestCommand With(byte[] tag, DifferentialTestCommand request)
    {
        List<int> keys = DocumentedDifferences.KeyPositions(request);
        return new DifferentialTestCommand([.. request.Arguments.Select((argument, position) => keys.Contains(position) ? [.. tag, .. argument] : argument)]);
    }
}
