using AkkaKv.EndToEnd.Tests.Differential.Sessions;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates random commands of all data types for a sharded cluster. Most commands have all their keys in one hash slot, picked from three slots that lie on
/// different shards.
/// </summary>
/// <param name="seed">The seed of the random generator.</param>
internal sealed class MultiShardCommandGenerator(int seed)
{
    /// <summary>
    /// Commands that the generator leaves out because they behave differently with several shards. For example, a SCAN ends only at the last shard, and SORT
    /// with patterns is refused, as in Redis Cluster.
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
