using AkkaKv.Definitions.Table;

namespace AkkaKv.Tests.Router;

public sealed class RoutingRuleTests
{
    private static readonly CommandRow[] Rows = [.. CommandTable.Default.RowsAndSubcommands];

    [Fact]
    public void Every_command_and_subcommand_has_a_rule() => Assert.Empty(NamesWhere(row => row.Routing is null));

    [Fact]
    public void A_command_is_routed_by_keys_exactly_if_it_has_keys() =>
        Assert.Empty(NamesWhere(
            row => row.Routing!.To != RoutingTarget.Router && (row.Keys.Count > 0) != (row.Routing.To is RoutingTarget.Keys or RoutingTarget.SplitKeys)));

    [Fact]
    public void No_command_about_data_goes_to_an_arbitrary_shard() =>
        Assert.Equal(["lolwut"], NamesWhere(row => row.Routing!.To == RoutingTarget.AnyShard && row.Has(CommandFlags.Write | CommandFlags.ReadOnly)));

    [Fact]
    public void A_write_for_all_shards_says_that_it_changes_them() =>
        Assert.Empty(
            NamesWhere(row => row.Has(CommandFlags.Write) && row.Routing is { To: RoutingTarget.AllShards or RoutingTarget.LiveShards, Changes: false }));

    [Fact]
    public void Refusals_have_a_reason_and_the_routers_own_commands_an_action() =>
        Assert.Empty(NamesWhere(row => row.Routing is { To: RoutingTarget.Refused, Reason: "" } or { To: RoutingTarget.Router, Action: RouterAction.None }));

    [Fact]
    public void The_router_splits_and_sums_commands_as_the_command_tips_of_Redis_specify()
    {
        Assert.Equal(["msetnx"], NamesWhere(row => HasTip(row, "request_policy:multi_shard") && row.Routing!.To != RoutingTarget.SplitKeys));
        Assert.Empty(NamesWhere(row => HasTip(row, "response_policy:agg_sum") && row.Routing!.Merge != ReplyMergeMode.Sum));
    }

    private static bool HasTip(CommandRow row, string tip) => row.Tips.Split(' ').Contains(tip);

    private static string[] NamesWhere(Func<CommandRow, bool> isChosen) => [.. Rows.Where(isChosen).Select(row => row.FullName)];
}
