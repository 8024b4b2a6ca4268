using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Clients;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The alert rules for Prometheus and their cases for promtool, in the source tree.</summary>
internal static class AlertRules
{
    private static readonly string Project = Path.GetDirectoryName(NodeJsScripts.ScriptFolder)!;

    public static string RulesFile { get; } = Path.GetFullPath("../../docker/helm/akkakv/files/alerts.yaml", Project);

    public static string CasesFile { get; } = Path.Combine(Project, "Operations", "alert-cases.yaml");

    /// <summary>Reads the Prometheus alert rules file, and returns each rule's text, starting at its name and with comments removed.</summary>
    public static string[] Read() => Regex.Replace(File.ReadAllText(RulesFile), "#.*", "").Split("- alert: ")[1..];

    /// <summary>The metrics that a Prometheus alert rule reads, each with its label selector.</summary>
    public static IEnumerable<(string Metric, string Matchers)> Selectors(string rule) =>
        Regex.Matches(rule, @"\b(up|redis_\w+|akkakv_\w+|\w+(?=\{))\b(?:\{(.*?)\})?").Select(match => (match.Groups[1].Value, match.Groups[2].Value));

    /// <summary>Returns the first capture group of each regex match in the text.</summary>
    public static IEnumerable<string> Find(string text, string pattern) => Regex.Matches(text, pattern).Select(match => match.Groups[1].Value);
}
