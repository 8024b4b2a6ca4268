namespace AkkaKv.Tests.Router;

/// <summary>A command that the router splits, and of which one shard refuses its part. The key b is at the first shard, a at the last.</summary>
public sealed class PartlyExecutedTests
{
    private const string NoMajority = "-NOREPLICAS Fewer than a majority of the data nodes are there. Nothing was executed.\r\n";

    private readonly ShardedSides _sides = new();

    [Theory]
    [InlineData("MSET a 1 b 2", "+OK\r\n", NoMajority)]
    [InlineData("MSET a 1 b 2", "-OOM command not allowed\r\n", "+OK\r\n")]
    [InlineData("DEL a b", ":1\r\n", "-NOPERM this user has no permissions\r\n")]
    [InlineData("UNLINK a b", "-TRYAGAIN The slot has just moved; nothing was executed\r\n", ":1\r\n")]
    [InlineData("DEL a b", NoMajority, "-UNKNOWNOUTCOME The command was executed\r\n")]
    [InlineData("DEL a b", NoMajority, "-MISCONF The command was executed, but the AOF file does not have it yet\r\n")]
    public void A_write_that_one_shard_may_have_executed_is_not_called_refused(string request, string first, string last)
    {
        string reply = Ask(request, first, last);
        Assert.StartsWith("-UNKNOWNOUTCOME ", reply, StringComparison.Ordinal);
        Assert.DoesNotContain("nothing was", reply, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("MSET a 1 b 2", NoMajority)]
    [InlineData("EXISTS a b", ":1\r\n")]
    [InlineData("MGET a b", "*1\r\n$-1\r\n")]
    public void A_refusal_is_passed_on_when_nothing_has_changed(string request, string first) => Assert.Equal(NoMajority, Ask(request, first, NoMajority));

    private string Ask(string request, string first, string last)
    {
        _sides.Send(request);
        _sides.Connect(0, 2);
        _sides.Reply(0, first);
        _sides.Reply(2, last);
        return _sides.ToClient();
    }
}
