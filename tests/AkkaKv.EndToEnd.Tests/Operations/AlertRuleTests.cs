using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>Tests the Prometheus alert rules against synthetic time series.</summary>
public sealed class AlertRuleTests
{
    [RequiresProgram("promtool")]
    public Task Promtool_accepts_the_rules() => RunPromtoolAsync("check", "rules", AlertRules.RulesFile);

    [RequiresProgram("promtool")]
    public Task Each_rule_fires_on_its_fault_and_is_silent_when_all_is_well() => RunPromtoolAsync("test", "rules", AlertRules.CasesFile);

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
    public void Each_rule_has_a_case_in_which_it_fires() => Assert.Equal(
        AlertRules.Read().Select(rule => rule.Split()[0]).Order(),
        AlertRules.Find(File.ReadAllText(AlertRules.CasesFile), @"alertname: (\w+)\s+eval_time: \w+\s+exp_alerts:\s+- ").Distinct().Order());

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
    public void The_case_in_which_all_is_well_has_every_metric_of_the_rules()
    {
        string allIsWell = File.ReadAllText(AlertRules.CasesFile).Split("- name: ").Single(one => one.StartsWith("all is well", StringComparison.Ordinal));
        Assert.All(AlertRules.Read().SelectMany(AlertRules.Selectors), selector => Assert.Contains($"'{selector.Metric}{{", allIsWell));
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
    public void Every_selector_has_the_matcher_that_the_chart_replaces() =>
        Assert.All(AlertRules.Read().SelectMany(AlertRules.Selectors), selector => Assert.StartsWith("job=~\".*akkakv.*\"", selector.Matchers));

    private static async Task RunPromtoolAsync(params string[] arguments)
    {
        (int code, string output) = await TestProcess.RunAsync("promtool", arguments);
        Assert.True(code == 0, output);
    }
}
