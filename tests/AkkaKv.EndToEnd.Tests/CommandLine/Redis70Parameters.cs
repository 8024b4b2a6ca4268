using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Differential;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>The AkkaKv configuration parameters that the installed Redis 7.0 also has, so that tests can compare the two servers.</summary>
internal static class Redis70Parameters
{
    private static readonly Lazy<HashSet<string>> Names = new(() =>
    {
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        return [.. connection.Ask("CONFIG", "GET", "*").Items.Chunk(2).Select(pair => pair[0].Text)];
    });

    public static IEnumerable<ConfigParameter> All => ConfigTable.All.Where(parameter => Has(parameter.Name));

    public static bool Has(string name) => Names.Value.Contains(name);
}
