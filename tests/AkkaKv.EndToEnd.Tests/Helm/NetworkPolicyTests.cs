using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Helm;

/// <summary>Checks the chart's NetworkPolicy as it is rendered. No test has a network plugin that enforces it.</summary>
public sealed class NetworkPolicyTests
{
    private const string OnlyThePolicy = "--show-only=templates/network-policy.yaml";
    private const string Release = "app.kubernetes.io/name: akkakv app.kubernetes.io/instance: \"kv\"";

    [RequiresProgramTheory("helm")]
    [InlineData("mode=cluster")]
    [InlineData("networkPolicy=null")]
    public async Task There_is_none_by_default_or_with_the_values_of_an_earlier_chart(string values) =>
        Assert.DoesNotContain("kind: NetworkPolicy", await RenderedHelmChart.RenderAsync("kv", $"--set={values}"), StringComparison.Ordinal);

    [RequiresProgramTheory("helm")]
    [InlineData("cluster")]
    [InlineData("single")]
    public async Task Other_pods_of_the_namespace_reach_only_the_container_port_for_clients(string mode)
    {
        var policy = await RenderedHelmChart.RenderAsync("kv", $"--set=networkPolicy.enabled=true,service.port=6380,mode={mode}", OnlyThePolicy);

        Assert.Equal(
            $"podSelector: matchLabels: {Release} policyTypes: [Ingress] ingress: - from: - podSelector: matchLabels: {Release} "
            + "- ports: [{port: 6379}] from: [{\"podSelector\":{}}]",
            Specification(policy));
    }

    [RequiresProgram("helm")]
    public async Task Named_clients_and_monitors_each_reach_their_port()
    {
        var policy = await RenderedHelmChart.RenderAsync("kv", RenderedHelmChart.Values("everything"), OnlyThePolicy);

        Assert.EndsWith(
            """- ports: [{port: 6379}] from: [{"podSelector":{"matchLabels":{"app":"shop"}}}] """
            + """- ports: [{port: 8080}] from: [{"namespaceSelector":{"matchLabels":{"team":"operations"}}}]""",
            Specification(policy));
    }

    /// <summary>The policy's <c>spec</c> in one line, without comments.</summary>
    private static string Specification(string policy) => string.Join(' ', RenderedHelmChart.Find(policy[policy.IndexOf("\nspec:")..], @"^ +([^#\s].*)"));
}
