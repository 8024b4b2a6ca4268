using AkkaKv.Actors.Remoting;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Tests.Remoting;

public sealed class RecentMessageCacheTests
{
    private readonly RecentMessageCache _recent = new();

    [Fact]
    public void The_hello_of_each_master_is_found_by_its_bytes()
    {
        _recent.Add([1], Hello("a"));
        _recent.Add([2], Hello("b"));
        Assert.Equal(Hello("a"), _recent.Find([1]));
        Assert.Equal(Hello("b"), _recent.Find([2]));
        Assert.Null(_recent.Find([3]));
    }

    [Fact]
    public void Only_the_latest_message_of_each_other_type_is_kept()
    {
        _recent.Add([1], "first");
        _recent.Add([3], 3);
        _recent.Add([2], "second");
        Assert.Equal(3, _recent.Find([3]));
        Assert.Null(_recent.Find([1]));
        Assert.Equal("second", _recent.Find([2]));
    }

    [Fact]
    public void Hellos_that_keep_changing_do_not_pile_up()
    {
        for (var number = 0; number < 2_000; number++)
        {
            _recent.Add(BitConverter.GetBytes(number), Hello("a"));
        }

        Assert.Null(_recent.Find(BitConverter.GetBytes(0)));
    }

    private static SentinelHello Hello(string masterName) =>
        new(masterName, "s2", new HostPort("127.0.0.1", 26002), 0, new HostPort("127.0.0.1", 7001), 0, false, "", 0, FailoverPhase.None, 0);
}
