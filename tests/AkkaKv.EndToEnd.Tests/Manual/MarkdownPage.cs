using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>A Markdown file of the repository, split into code blocks, inline code, links and anchors.</summary>
internal sealed class MarkdownPage(string path)
{
    private static readonly Regex Fence = new(@"^ *```(\w*)\n(.*?)^ *```", RegexOptions.Multiline | RegexOptions.Singleline);
    private static readonly Regex Span = new("`([^`]+)`");

    private readonly string _text = File.ReadAllText(path).ReplaceLineEndings("\n");

    /// <summary>The repository's root directory.</summary>
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Here(), "../../.."));

    /// <summary>All Markdown pages: those below docs/ and in the repository's root, and the READMEs of projects and test suites.</summary>
    public static IReadOnlyList<MarkdownPage> All { get; } =
    [
        .. new[] { Root, Path.Combine(Root, "docs") }
            .Concat(Directory.GetDirectories(Path.Combine(Root, "docs")))
            .Concat(Directory.GetDirectories(Path.Combine(Root, "src")))
            .Concat(Directory.GetDirectories(Path.Combine(Root, "tests")))
            .SelectMany(directory => Directory.GetFiles(directory, "*.md"))
            .Select(file => new MarkdownPage(file)),
    ];

    public string FullName => path;

    public string Name => Path.GetRelativePath(Root, path);

    /// <summary>The fenced blocks that hold shell commands, configuration or output.</summary>
    public IEnumerable<string> Blocks =>
        Fence.Matches(_text).Where(block => block.Groups[1].Value is "" or "sh" or "console" or "hocon").Select(block => block.Groups[2].Value);

    public IEnumerable<string> InlineCode => Span.Matches(Prose).Select(span => span.Groups[1].Value.Replace('\n', ' '));

    public IEnumerable<string> Links => Regex.Matches(Span.Replace(Prose, ""), @"\]\(([^)\s]+)\)").Select(link => link.Groups[1].Value);

    /// <summary>The anchors that GitHub derives from the headings.</summary>
    public IEnumerable<string> Anchors => Regex.Matches(Prose, "^#+ (.*)$", RegexOptions.Multiline)
        .Select(heading => AnchorOf(heading.Groups[1].Value));

    private string Prose => Fence.Replace(_text, "");

    /// <summary>The page with this file name.</summary>
    public static MarkdownPage Named(string fileName) => All.Single(page => Path.GetFileName(page.Name) == fileName);

    /// <summary>The anchor that GitHub derives from a heading.</summary>
    public static string AnchorOf(string heading) => Regex.Replace(heading.ToLowerInvariant(), @"\]\([^)]*\)|[^\w\- ]", "").Replace(' ', '-');

    /// <summary>The page's only block in a programming language.</summary>
    public string ReadProgram(string language) => Fence.Matches(_text).Single(block => block.Groups[1].Value == language).Groups[2].Value;

    /// <summary>The steps of all blocks that begin with a prompt: what is typed, and the lines that the page shows after it.</summary>
    public IEnumerable<(string Typed, string[] Shown)> ReadSessions(string prompt) =>
        Blocks.Where(block => block.StartsWith(prompt, StringComparison.Ordinal)).SelectMany(block => ReadSteps(block, prompt));

    /// <summary>The steps of the first block that begins with a prompt.</summary>
    public IEnumerable<(string Typed, string[] Shown)> ReadFirstSession(string prompt) =>
        ReadSteps(Blocks.First(block => block.StartsWith(prompt, StringComparison.Ordinal)), prompt);

    private static IEnumerable<(string Typed, string[] Shown)> ReadSteps(string block, string prompt) =>
        $"\n{block}".Split($"\n{prompt}")[1..].Select(step => step.TrimEnd('\n').Split('\n')).Select(lines => (lines[0], lines[1..]));

    private static string Here([CallerFilePath] string source = "") => Path.GetDirectoryName(source)!;
}
