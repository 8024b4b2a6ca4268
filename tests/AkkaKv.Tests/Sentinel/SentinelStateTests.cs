using System.Text;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

public class SentinelStateTests
{
    private static readonly SentinelState Full = SentinelState.New(new string('a', 40))
        .With(new PersistedMasterState(
            "my \"master\"", new HostPort("::1", 7002), 3, 5, new string('b', 40), 5,
            [new HostPort("127.0.0.1", 7001), new HostPort("db-3.local", 7003)],
            [new KnownSentinel(new string('c', 40), new HostPort("127.0.0.1", 26002))],
            new MasterSettings
            {
                Name = "my \"master\"",
                Address = new HostPort("::1", 7001),
                Quorum = 2,
                DownAfterMs = 1234,
                AuthPassword = "secret",
                NotificationScript = "/bin/n",
                MasterRebootDownAfterMs = 5,
                CommandNames = RenamedCommandNames.Usual.With("CONFIG", "x1").With("INFO", "x2"),
            }))
        .With(new PersistedMasterState("other", new HostPort("127.0.0.1", 1), 0, 0, "", 0, [], [], null))
        .Without("gone");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_flag_for_possibly_lost_votes_is_persisted(bool mayHaveForgotten)
    {
        var state = SentinelState.New("a")
            .With(Full.Masters[1] with { MayHaveForgotten = mayHaveForgotten, IsConfirmed = mayHaveForgotten, HasPromisedElsewhere = mayHaveForgotten });
        Assert.Equal(mayHaveForgotten, SentinelStateCodec.Decode(SentinelStateCodec.Encode(state)).Masters[0].IsConfirmed);
        Assert.Equal(mayHaveForgotten, SentinelStateCodec.Decode(SentinelStateCodec.Encode(state)).Masters[0].MayHaveForgotten);
        Assert.Equal(mayHaveForgotten, SentinelStateCodec.Decode(SentinelStateCodec.Encode(state)).Masters[0].HasPromisedElsewhere);
    }

    [Fact]
    public void The_state_survives_a_round_trip()
    {
        var read = SentinelStateCodec.Decode(SentinelStateCodec.Encode(Full));
        Assert.Equal(Full.MyId, read.MyId);
        Assert.Equal(["gone"], read.Removed);
        Assert.Equal(["my \"master\"", "other"], read.Masters.Select(master => master.Name));
        var (expected, actual) = (Full.Masters[0], read.Masters[0]);
        Assert.Equal(expected.Replicas, actual.Replicas);
        Assert.Equal(expected.Sentinels, actual.Sentinels);
        Assert.Equal(expected with { Replicas = [], Sentinels = [] }, actual with { Replicas = [], Sentinels = [] });
    }

    [Fact]
    public void Options_that_were_set_are_written_and_those_that_were_not_are_absent()
    {
        var options = new SentinelOptions { AnnounceIp = "10.0.0.1", AnnouncePort = 5, ResolveHostnames = true, SentinelPassword = "s" };
        Assert.Equal(options, SentinelStateCodec.Decode(SentinelStateCodec.Encode(Full with { Options = options })).Options);
        Assert.Null(SentinelStateCodec.Decode(SentinelStateCodec.Encode(Full)).Options);
    }

    [Fact]
    public void The_slot_map_is_written_with_the_promises()
    {
        var map = SlotMap.Even(["a", "b c"]).With([new SlotRange(7, 7), new SlotRange(9, 20)], "b c");
        foreach (var memory in (ConsensusState<SlotMap>[])[new(new Ballot(7, "s2"), new Ballot(5, "s1"), map),
            ConsensusState<SlotMap>.Empty with { Promised = new Ballot(1, "s") }])
        {
            Assert.Equal(memory, SentinelStateCodec.Decode(SentinelStateCodec.Encode(Full with { Slots = memory })).Slots);
        }

        Assert.Null(SentinelStateCodec.Decode(SentinelStateCodec.Encode(Full)).Slots);
    }

    [Fact]
    public void A_file_that_was_cut_anywhere_is_an_error()
    {
        var bytes = SentinelStateCodec.Encode(Full);
        for (var length = 0; length < bytes.Length - 2; length++)
        {
            Assert.Throws<FormatException>(() => SentinelStateCodec.Decode(bytes.AsMemory(0, length)));
        }
    }

    [Theory]
    [InlineData("{\"format\":2,\"myid\":\"a\",\"masters\":[],\"removed\":[]}")]
    [InlineData("{\"format\":1,\"masters\":[],\"removed\":[]}")]
    [InlineData("{\"format\":1,\"myid\":7,\"masters\":[],\"removed\":[]}")]
    [InlineData("[]")]
    public void A_file_of_another_form_is_an_error(string text) =>
        Assert.Throws<FormatException>(() => SentinelStateCodec.Decode(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void Unknown_fields_from_a_newer_version_are_ignored()
    {
        var text = "{\"format\":1,\"myid\":\"a\",\"masters\":[],\"removed\":[],\"future\":{\"x\":1}}";
        Assert.Equal("a", SentinelStateCodec.Decode(Encoding.UTF8.GetBytes(text)).MyId);
    }
}
