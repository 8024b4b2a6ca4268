using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

public sealed class HotKeysTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Hot_keys_are_found_among_more_cold_ones_than_there_are_counters()
    {
        _node.Line("HOTKEYS START METRICS 1 NET COUNT 2");
        for (int i = 0; i < 10_000; i++)
        {
            _node.Line(i % 100 == 0 ? "GET hottest" : i % 250 == 1 ? "GET hot" : $"GET cold{i}");
        }

        RespValue top = Field("by-net-bytes");
        Assert.Equal(("hottest", "hot"), (top[0].Text, top[2].Text));
        Assert.InRange(top[1].Integer, 3000, 3100);
    }

    [Fact]
    public void The_keys_of_a_command_share_its_time()
    {
        _node.Line("HOTKEYS START METRICS 1 CPU");
        _node.Server.NanosecondsPerLook = 10_000;
        _node.Line("MGET a b");
        _node.Line("GET a");

        Assert.Equal((15, 5, 20), (Field("by-cpu-time-us")[1].Integer, Field("by-cpu-time-us")[3].Integer, Field("all-commands-all-slots-us").Integer));
    }

    [Fact]
    public void A_collection_stops_after_its_duration_and_keeps_its_results()
    {
        _node.Line("HOTKEYS START METRICS 1 NET DURATION 2");
        _node.Line("GET early");
        _node.NowMs += 5000;
        _node.Line("GET late");

        Assert.Equal((0, 2000, 2), (Field("tracking-active").Integer, Field("collection-duration-ms").Integer, Field("by-net-bytes").Items.Count));
    }

    [Fact]
    public void Sampling_counts_only_some_commands_per_key_but_all_in_the_total()
    {
        _node.Line("HOTKEYS START METRICS 1 NET SAMPLE 10");
        for (int i = 0; i < 1000; i++)
        {
            _node.Line("GET k");
        }

        Assert.Equal(25_000, Field("net-bytes-all-commands-all-slots").Integer);
        Assert.InRange(Field("by-net-bytes")[1].Integer, 1500, 3500);
    }

    [Fact]
    public void Only_the_beginning_of_a_long_key_is_kept()
    {
        _node.Line("HOTKEYS START METRICS 1 NET");
        _node.Do("GET", new string('k', 5000));

        Assert.Equal(new string('k', 1024), Field("by-net-bytes")[0].Text);
    }

    private RespValue Field(string name) => _node.Do("HOTKEYS", "GET")[0].Items.SkipWhile((item, i) => i % 2 == 1 || item.Text != name).ElementAt(1);
}
