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

    public List<RequestStep> Steps(int count) =>
    [
        .. new CommandGenerator(seed, [
            .. StringGenerators.All, .. BitmapGenerators.All, .. KeyGenerators.All, .. ListGenerators.All, .. SetGenerators.All, .. SortedSetGenerators.All,
            .. HashGenerators.All,
            .. StreamGenerators.All, .. HyperLogLogGenerators.All, .. GeoGenerators.All, .. OddArgumentGenerators.All]).Steps(count)
            .Where(step => !step.Requests.Any(request => Others.Contains(request.Name)))
            .Select(Together),
    ];

    private RequestStep Together(RequestStep step)
    {
        if (_random.Next(5) == 0)
        {
            return step;
        }

        byte[] tag = ArgumentPool.Bytes(Tags[_random.Next(Tags.Length)]);
        return new RequestStep([.. step.Requests.Select(request => With(tag, request))]);
    }

    private static Request With(byte[] tag, Request request)
    {
        List<int> keys = DocumentedDifferences.KeyPositions(request);
        return new Request([.. request.Arguments.Select((argument, position) => keys.Contains(position) ? [.. tag, .. argument] : argument)]);
    }
}
