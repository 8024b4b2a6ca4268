using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Helm;

/// <summary>The Helm chart, rendered without a cluster.</summary>
internal static class RenderedHelmChart
{
    public static string Folder { get; } = Path.GetFullPath(Path.Combine(Here(), "../../../docker/helm/akkakv"));

    /// <summary>Returns Helm's <c>--values</c> option for the named YAML file in the Values folder.</summary>
    public static string Values(string name) => $"--values={Here()}/Values/{name}.yaml";

    public static Task<(int ExitCode, string Output)> TryRenderAsync(string release, params string[] options) =>
        TestProcess.RunAsync("helm", ["template", release, Folder, "--namespace=shop", "--kube-version=1.34.0", .. options]);

    public static async Task<string> RenderAsync(string release, params string[] options)
    {
        var (code, output) = await TryRenderAsync(release, options);
        Assert.True(code == 0, output);
        return output;
    }

    /// <summary>Returns the first capture group of each regex match in the rendered manifests.</summary>
    public static string[] Find(string manifests, string pattern) =>
        [.. Regex.Matches(manifests, pattern, RegexOptions.Multiline).Select(match => match.Groups[1].Value)];

    /// <summary>Moves a pod's volumes into a test's directory.</summary>
    public static string Relocate(string text, TestDirectory root) =>
        Regex.Replace(text, @"(?<![\w/])/(secrets|data|tmp)\b", match => root.FullName + match.Value);

    public static string Write(TestDirectory root, string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(root.FullName, path))!);
        return root.Write(path, text);
    }

    private static string Here([CallerFilePath] string source = "") => Path.GetDirectoryName(source)!;
}
