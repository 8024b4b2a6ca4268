using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Manual.References;
using AkkaKv.EndToEnd.Tests.Tls;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>Checks that the metrics and labels in the alert rules exist. A rule with a misspelt name never fires, and promtool cannot detect that.</summary>
[Collection(FailoverClusterFixture.Collection)]
public sealed class AlertMetricsTests(FailoverClusterFixture shared)
{
    private const int HttpOffset = 40;
    private static readonly string[] AddedByPrometheus = ["up", "job", "instance", "namespace"];

    [Fact]
    public async Task The_program_exports_every_metric_label_and_label_value_that_the_rules_use()
    {
        // Only machines of akkakv start have these. The reference takes their names from the same exporters.
        var ofMachines = AlertRules.Find(MetricReference.Write(), @"`(akkakv_(?:disk|cluster_backup|cluster_standby)_\w+)`");
        ILookup<string, string> series = (await ScrapeAllRolesAsync()).Concat(ofMachines).ToLookup(name => name.Split('{')[0]);
        Assert.All(AlertRules.Read(), rule =>
        {
            var selectors = AlertRules.Selectors(rule).Where(selector => !AddedByPrometheus.Contains(selector.Metric));
            foreach ((string metric, string matchers) in selectors)
            {
                Assert.True(series.Contains(metric), $"{metric} is not exported");
                foreach (string label in MatchedLabels(matchers).Concat(NamedLabels(rule)))
                {
                    Assert.True(series[metric].Any(name => Regex.IsMatch(name, "[{,]" + label)), $"{metric} has no {label}");
                }
            }
        });
    }

    private static IEnumerable<string> MatchedLabels(string matchers) => Regex.Matches(matchers, "(\\w+)[=!~]+\"(.*?)\"")
        .Where(matcher => !AddedByPrometheus.Contains(matcher.Groups[1].Value))
        .SelectMany(matcher => matcher.Groups[2].Value.Split('|').Select(value => $"{matcher.Groups[1].Value}=\"{value}\""));

    private static IEnumerable<string> NamedLabels(string rule) => AlertRules.Find(rule, @"\b(?:by|without|on|ignoring) \((.*?)\)")
        .SelectMany(list => list.Split(", "))
        .Concat(AlertRules.Find(rule, @"\$labels\.(\w+)"))
        .Except(AddedByPrometheus)
        .Select(label => label + "=");

    private async Task<List<string>> ScrapeAllRolesAsync()
    {
        using var authority = new TestCertificateAuthority();
        using var archive = new TestDirectory();
        int nodePort = FreePorts.One(), followerPort = FreePorts.One();
        using DataNode node = await DataNode.StartAsync(authority.Settings(FreePorts.One(), $"akkakv.http.port={nodePort}"));

        // The metric for a kind of error is exported only after such an error has occurred.
        await node.CallAsync("CONFIG", "SET", "maxmemory", "1");
        Assert.StartsWith("OOM", (await node.CallAsync("SET", "key", "value")).Text);
        await node.CallAsync("CONFIG", "SET", "maxmemory", "0");
        using TestProcess follower = TestProcess.AkkaKv(
            "backup", "follow", archive.FullName, "--from", $"127.0.0.1:{node.Port}", "--metrics", $"127.0.0.1:{followerPort}");

        int[] members = [shared.Cluster.RouterPort, .. shared.Cluster.SentinelPorts, .. shared.Cluster.DataPorts];
        List<string> series = [];
        foreach (int port in members.Select(member => member + HttpOffset).Concat([nodePort, followerPort]))
        {
            series.AddRange(MetricsReader.Read(await Eventually.ResultAsync($"the metrics at {port}", () => TryScrapeAsync(port))).Keys);
        }

        return series;
    }

    private static async Task<string?> TryScrapeAsync(int port)
    {
        using var http = new HttpClient();
        try
        {
            string text = await http.GetStringAsync($"http://127.0.0.1:{port}/metrics");
            return text.Contains("\nredis_up 0", StringComparison.Ordinal) ? null : text;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
