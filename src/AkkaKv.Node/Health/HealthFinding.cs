using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>One occurrence of a health problem. Findings with the same kind, severity, headline and advice become one <see cref="HealthProblem"/>.</summary>
/// <param name="Kind">A stable, machine-readable name for the kind of problem.</param>
/// <param name="Severity">The problem's effect on the health level.</param>
/// <param name="Headline">A short description of the problem. Like the advice it contains no address, because clients may see both without logging in.</param>
/// <param name="Advice">The remedy for the problem, with the safe option first.</param>
internal sealed record HealthFinding(string Kind, ProblemSeverity Severity, string Headline, string Advice)
{
    private const int SubjectsMax = 3;

    /// <summary>The shard that the problem affects.</summary>
    public string? Shard { get; init; }

    /// <summary>The process, shard or zone that the problem affects.</summary>
    public string? Subject { get; init; }

    /// <summary>The address of the data node, or the name of the sentinel, that has the problem.</summary>
    public string? Process { get; init; }

    /// <summary>Suggested shell commands. None of them may lose data.</summary>
    public IReadOnlyList<string?> Commands { get; init; } = [];

    /// <summary>Groups health findings of the same kind, severity and wording into one problem each, and sorts the most severe first.</summary>
    public static HealthProblem[] Group(IEnumerable<HealthFinding> findings) =>
        [.. findings.GroupBy(one => (one.Kind, one.Severity, one.Headline, one.Advice)).Select(like => Join([.. like]))
            .OrderByDescending(problem => problem.Severity)];

    /// <summary>A redis-cli command line; null if the address is unknown.</summary>
    public static string? RedisCli(string? address, params string[] words) =>
        HostPort.TryParse(address ?? "", out var target) ? $"redis-cli -h {Quote(target.Host)} -p {target.Port} {string.Join(' ', words.Select(Quote))}" : null;

    /// <summary>A kubectl command line for the pod with this address; null if the address is not a pod's name.</summary>
    public static string? Kubectl(string address, string verb) =>
        HostPort.TryParse(address, out var target) && target.Host.Split('.') is [var pod, _, var space, "svc", ..]
            ? $"kubectl -n {Quote(space)} {verb} {Quote(pod)}"
            : null;

    /// <summary>Quotes a word for the shell. Names come from other processes, and operators paste these commands.</summary>
    public static string Quote(string word) => word.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_' or ':')
        ? word
        : $"'{string.Concat(word.Where(letter => !char.IsControl(letter))).Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static HealthProblem Join(List<HealthFinding> like)
    {
        var first = like[0];
        var subjects = Distinct(like.Select(one => one.Subject));
        var commands = Distinct(like.SelectMany(one => one.Commands));
        var list = string.Join(", ", subjects.Take(SubjectsMax)) + (subjects.Length > SubjectsMax ? $" and {subjects.Length - SubjectsMax} more" : "");
        var text = subjects.Length == 0 ? $"{first.Headline}." : $"{first.Headline}: {list}.";
        return new HealthProblem(
            first.Kind, first.Severity, Distinct(like.Select(one => one.Shard)), text, first.Advice, commands.Length == 0 ? null : string.Join('\n', commands))
        {
            Headline = first.Headline,
        };
    }

    private static string[] Distinct(IEnumerable<string?> texts) => [.. texts.OfType<string>().Distinct()];
}
