using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.Local;

namespace AkkaKv.EndToEnd.Tests.Helm;

/// <summary>Checks the Helm chart as far as possible without a Kubernetes cluster. The tests in tests/kubernetes install it in one.</summary>
public sealed class ChartTests
{
    private static readonly Dictionary<string, string> Pod = new() { ["POD_NAME"] = "kv-akkakv-sentinel-0", ["POD_IP"] = "127.0.0.1" };

    [RequiresProgramTheory("helm")]
    [InlineData("defaults")]
    [InlineData("everything")]
    [InlineData("single")]
    public async Task The_linter_accepts_the_chart(string values)
    {
        var (code, output) = await TestProcess.RunAsync("helm", "lint", "--strict", RenderedHelmChart.Folder, RenderedHelmChart.Values(values));

        Assert.True(code == 0, output);
    }

    [RequiresProgramTheory("helm")]
    [InlineData("defaults", "data sentinel router")]
    [InlineData("everything", "data sentinel router")]
    [InlineData("single", "data")]
    public async Task Every_configuration_passes_the_check_with_the_secrets_that_are_mounted(string values, string roles)
    {
        using var root = new TestDirectory();
        var manifests = await RenderedHelmChart.RenderAsync("kv", RenderedHelmChart.Values(values));
        var certificates = LocalCertificates.In(root.FullName);
        foreach (var secret in RenderedHelmChart.Find(manifests, "mountPath: /(secrets/[^,]+)").Distinct())
        {
            RenderedHelmChart.Write(root, $"{secret}/password", $"the password in {secret}");
            RenderedHelmChart.Write(root, $"{secret}/cluster-secret", "the secret of the cluster");
            foreach (var (key, file) in new[] { ("ca.crt", certificates.CaFile), ("tls.crt", certificates.CertFile), ("tls.key", certificates.KeyFile) })
            {
                File.Copy(file, Path.Combine(root.FullName, secret, key));
            }
        }

        Extract("restore");
        foreach (var role in roles.Split(' '))
        {
            using var check = TestProcess.AkkaKv(Pod, "check", Extract(role));

            Assert.True(await check.EndAsync() == 0, check.Output);
            Assert.DoesNotContain("warning", check.Output, StringComparison.OrdinalIgnoreCase);
            Assert.Matches("redis-version = \"?8.8", check.Output);
        }

        string Extract(string name) =>
            root.Write(
                $"{name}.conf", RenderedHelmChart.Relocate(RenderedHelmChart.Find(manifests, $@"^  {name}\.conf: \|\n((?:    .*\n|\n)*)").Single(), root));
    }

    [RequiresProgramTheory("helm")]
    [InlineData("data.replica=6", "replica")]
    [InlineData("data.replicas=2", "replicas")]
    [InlineData("sentinel.replicas=4", "replicas")]
    [InlineData("data.maxMemory=100%", "maxMemory")]
    [InlineData("auth.users.default.rules=+@all,auth.users.default.existingSecret=s", "default")]
    [InlineData("auth.users.shop.rules=+@all >secret,auth.users.shop.existingSecret=s", "rules")]
    [InlineData("auth.password=p,auth.existingSecret=s", "not both")]
    [InlineData("tls.authClients=true", "needs tls.existingSecret")]
    [InlineData("data.resources.limits=null", "needs data.resources.limits.memory")]
    [InlineData("data.persistence.enabled=false", "needs volumes")]
    [InlineData("data.replicas=3,data.nodesPerShard=5", "at least data.nodesPerShard")]
    [InlineData("backup.mode=scheduled", "needs backup.archive")]
    [InlineData("backup.mode=scheduled,backup.archive=folder", "backup.existingClaim")]
    [InlineData("backup.mode=continuous,backup.archive=s3://a/b,restore.archive=s3://a/b/", "must differ")]
    [InlineData("restore.existingClaim=backups", "needs restore.archive")]
    [InlineData("networkPolicy.enabled=true,metrics.serviceMonitor.enabled=true", "needs networkPolicy.monitoring")]
    [InlineData("networkPolicy.clients[0].matchLabels.app=shop", "matchLabels")]
    public async Task Bad_values_are_refused(string values, string reason)
    {
        var (code, output) = await RenderedHelmChart.TryRenderAsync("kv", $"--set={values}");

        Assert.NotEqual(0, code);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    [RequiresProgram("helm")]
    public async Task Pods_that_have_all_stopped_do_not_wait_for_each_other()
    {
        var manifests = await RenderedHelmChart.RenderAsync("kv");

        Assert.Equal(["Parallel", "Parallel"], RenderedHelmChart.Find(manifests, "podManagementPolicy: (.+)"));
        Assert.Equal(["true"], RenderedHelmChart.Find(manifests, "publishNotReadyAddresses: (.+)"));
    }

    [RequiresProgram("helm")]
    public async Task A_new_password_new_nodes_and_the_end_of_a_restore_restart_no_pod_but_a_setting_does()
    {
        var before = await RenderPodsAsync("auth.password=old,restore.archive=old,restore.existingClaim=backups");

        Assert.Equal(before, await RenderPodsAsync("auth.password=new,data.replicas=6,zones.nodes.node1=a"));
        Assert.Single((await RenderPodsAsync("data.appendfsync=always")).Except(before));

        static async Task<string[]> RenderPodsAsync(string values) => RenderedHelmChart.Find(
            await RenderedHelmChart.RenderAsync(
                "kv", $"--set={values}", "--show-only=templates/data.yaml", "--show-only=templates/sentinel.yaml", "--show-only=templates/router.yaml"),
            @"^  template:((?:\n    .*)+)");
    }

    [RequiresProgram("helm")]
    public async Task The_longest_release_names_give_valid_and_distinct_names()
    {
        var names = new List<string>();
        foreach (var last in "ab")
        {
            names.AddRange(
                RenderedHelmChart.Find(await RenderedHelmChart.RenderAsync($"1.{new string('x', 50)}{last}"), @"^kind: StatefulSet\nmetadata:\n  name: (.+)"));
        }

        Assert.Equal(4, names.Distinct().Count());
        Assert.All(names, name => Assert.Matches("^[a-z][-a-z0-9]{0,51}$", name));
    }

    [RequiresProgram("helm")]
    public async Task Alerts_select_only_their_release()
    {
        var manifests = await RenderedHelmChart.RenderAsync("kv", RenderedHelmChart.Values("everything"));

        Assert.Equal(["job=\"kv-akkakv-nodes\",namespace=\"shop\""], RenderedHelmChart.Find(manifests, "(job=[^,}]*(?:,namespace=[^,}]*)?)").Distinct());
    }
}
