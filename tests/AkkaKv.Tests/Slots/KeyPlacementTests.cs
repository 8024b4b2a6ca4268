using System.Text;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class KeyPlacementTests
{
    private static readonly SlotMap Map = SlotMap.Even(["one", "two"]);

    [Theory]
    [InlineData("bull:mail:1", "bull:")]
    [InlineData("bull:", "bull:")]
    [InlineData("bull:{}:1", "bull:")]
    [InlineData("bull:{open", "bull:")]
    [InlineData("bull:big:1", "bull:big:")]
    [InlineData("bull:{tag}:1", "tag")]
    [InlineData("bull", "bull")]
    [InlineData("a bull:1", "a bull:1")]
    public void The_longest_prefix_is_the_tag_of_a_key_without_one(string key, string hashed) =>
        Assert.Equal(KeySlot.Of(Encoding.ASCII.GetBytes(hashed)), KeyPlacement.Parse("bull: bull:big: rq:").SlotOf(Encoding.ASCII.GetBytes(key)));

    [Theory]
    [InlineData("")]
    [InlineData("a b")]
    [InlineData("{a")]
    [InlineData("a}")]
    [InlineData("é")]
    [InlineData("a\n")]
    public void A_prefix_is_printable_and_has_no_braces(string prefix) => Assert.False(KeyPlacement.IsValidPrefix(prefix));

    [Theory]
    [InlineData("a:{77}", 77)]
    [InlineData("a:{77;0-16383=5}", 5)]
    [InlineData("a:{77;0=5;1-2,4=6}", 77)]
    [InlineData("a:{*;0=5}", null)]
    public void A_rule_may_name_its_slots(string text, int? slot)
    {
        var rules = KeyPlacement.Parse(text);
        Assert.Equal((text, "a:", slot ?? KeySlot.Of("a:1"u8)), (rules.ToString(), rules.Prefixes.Single(), rules.SlotOf("a:1"u8)));
    }

    [Theory]
    [InlineData("a{")]
    [InlineData("a{}")]
    [InlineData("a{16384}")]
    [InlineData("a{-1}")]
    [InlineData("a{1;5}")]
    [InlineData("a{1;5-2=3}")]
    [InlineData("a{1;0-16384=3}")]
    [InlineData("{1}")]
    public void A_malformed_rule_has_no_valid_prefix(string text) => Assert.False(KeyPlacement.IsValidPrefix(PlacementRule.Parse(text).Prefix));

    [Fact]
    public void Finding_a_slot_allocates_nothing()
    {
        var rules = KeyPlacement.Parse("bull: rq:{*;0-99=5}");
        int expected = Sum();
        long before = GC.GetAllocatedBytesForCurrentThread();
        int sum = Sum();
        Assert.Equal((before, expected), (GC.GetAllocatedBytesForCurrentThread(), sum));

        int Sum() => rules.SlotOf("rq:1"u8) + rules.SlotOf("other"u8) + KeyPlacement.None.SlotOf("rq:1"u8);
    }

    [Fact]
    public void At_feature_level_2_a_rule_changes_when_every_shard_has_confirmed_twice()
    {
        PlacementState state = EmptyPrefixChange.Begin(new PlacementState(), "bull:");
        List<string> stages = [];
        foreach (string shard in (string[])["one", "two", "two", "one"])
        {
            Assert.True(EmptyPrefixChange.Awaits(state, shard, Map));
            state = PlacementChange.Read(PlacementChange.WriteOf(EmptyPrefixChange.Confirm(state, shard, Map)).Value);
            stages.Add($"{state.Generation} {state.IsClosed} {string.Concat(state.Rules)}");
        }

        Assert.Equal(["1 False ", "2 True ", "2 True ", "3 False bull:"], stages);
    }

    [Fact]
    public void A_confirmation_counts_only_with_others_under_the_same_slot_map()
    {
        SlotMap later = Map.With([new SlotRange(16383, 16383)], "one");
        PlacementState state = EmptyPrefixChange.Confirm(new PlacementState { Changing = "bull:", IsClosed = true }, "one", Map);

        state = EmptyPrefixChange.Confirm(state, "two", later);

        Assert.Empty(state.Rules);
        Assert.False(EmptyPrefixChange.Awaits(state, "one", Map));
        Assert.True(EmptyPrefixChange.Awaits(state, "one", later));
    }
}
