using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A script's error is its result, whatever it says.</summary>
public sealed class TypedErrorTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Returns = "redis.call('INCR', KEYS[1]) return {err = ARGV[1]}";
    private const string Raises = "redis.call('INCR', KEYS[1]) error({err = ARGV[1], ignore_error_stats_update = true})";
    private const string ReadOnly = "READONLY You can't write against a read only replica.";

    private static readonly string[] Imitations =
    [
        ReadOnly,
        "\rR-" + ReadOnly,
        "MOVED 1 10.0.0.1:6379",
        "LOADING Redis is loading the dataset in memory",
        "TRYAGAIN A transaction across shards must run before this request; nothing was executed",
        "UNKNOWNOUTCOME The command was executed, and it is not known whether a majority of the data nodes has it",
    ];

    [Theory]
    [InlineData("{b}other")]
    [InlineData("{a}other")]
    public void A_script_that_imitates_a_refusal_runs_once(string secondKey)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        foreach (var error in Imitations)
        {
            var shown = error.Replace('\r', ' ');
            Assert.Equal(shown, Ask(client, "EVAL", Returns, "2", "{b}n", secondKey, error));
            Assert.StartsWith(shown, Ask(client, "EVAL", Raises, "2", "{b}n", secondKey, error), StringComparison.Ordinal);
            Assert.Equal("2", Ask(client, "GETDEL", "{b}n"));
        }
    }

    [Fact]
    public void Stored_errors_keep_their_kinds_at_the_next_master()
    {
        StartWithPatientRouter(new());
        var client = Connect(Router);
        LoseReplies(client, [["EVALSHA", "none", "0"], ["EVAL", Returns, "1", "n", ReadOnly]]);

        Kill(Master);

        Assert.Equal(["NOSCRIPT No matching script. Please use EVAL.", ReadOnly], AwaitLostReplies().Select(reply => reply.Text));
        Assert.Equal("1", Ask(client, "GET", "n"));
    }
}
