using System.Collections;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Server.Cli;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.RedisConf;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Parses the manual's <c>akkakv</c> command lines with the real parser, without executing them.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class ManualCommandLineTests
{
    /// <summary>The arguments after <c>akkakv</c>, up to a comment, a redirection or the end of a quoted shell command.</summary>
    private static readonly Regex Invocation = new(@"(?:^ *|\$ |-- |\) )akkakv +(?![{=])((?:'[^'\n]*'|[^#<>|&;'\n])*)", RegexOptions.Multiline);

    [Fact]
    public void Every_command_line_parses()
    {
        var lines = MarkdownPage.All.SelectMany(page =>
            page.Blocks.SelectMany(ArgumentsIn).Select(line => (page, line, isComplete: true))
                .Concat(page.InlineCode.SelectMany(ArgumentsIn).Select(line => (page, line, isComplete: false)))).ToList();
        string[] problems =
        [
            .. lines.SelectMany(found => ProblemsOf(found.line, found.isComplete).Select(problem => $"{found.page.Name}: akkakv {found.line}: {problem}")),
        ];

        Assert.True(lines.Count > 50, $"Only {lines.Count} command lines were found.");
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("stats")]
    [InlineData("cli --rwa")]
    [InlineData("node --sett x")]
    [InlineData("node --set akkakv.gateway.prot=1")]
    [InlineData("local --shards many")]
    [InlineData("convert a.rdb b.rdb")]
    [InlineData("redis-server --prot 1")]
    public void A_wrong_command_line_is_detected(string line) => Assert.NotEmpty(ProblemsOf(line, isComplete: true));

    private static IEnumerable<string> ArgumentsIn(string code) => Invocation.Matches(code.Replace("\\\n", " ")).Select(found => found.Groups[1].Value);

    /// <summary>
    /// Lists the errors in a command line from the manual. Unless <c>isComplete</c> is set, missing required arguments are not errors, because inline code
    /// often only names a command.
    /// </summary>
    private static IEnumerable<string> ProblemsOf(string line, bool isComplete)
    {
        string[] arguments = [.. CommandLineParser.SplitCommandLine(Regex.Replace(line, @"[\[\]…']", "")).Select(FillPlaceholder)];
        if (RedisProgramCommand.ArgumentsOf(arguments) is not null)
        {
            var options = new RedisCommandLine([.. arguments.SkipWhile(argument => !argument.StartsWith('-'))]);
            bool isSentinel = arguments[0].EndsWith("sentinel", StringComparison.Ordinal);
            return RedisConfTranslator.Translate(options.Read([]), isSentinel, isForThisProcess: false).Errors.Select(error => error.Message);
        }

        if (arguments is [CliCommand.Name, .. var ofCli])
        {
            Exception? refusal = Record.Exception(() => CliOptions.Parse([.. ofCli.Select(Encoding.UTF8.GetBytes)]));
            return refusal is null ? [] : [refusal.Message];
        }

        ParseResult parsed = CommandTree.Create(CommandTree.CreateJobs()).Parse(arguments);
        string[] sets = [.. arguments.Skip(1).Where((_, before) => arguments[before] == "--set")];

        // The test does not read the configuration files that a command line names, so supply the cluster secret through the environment instead.
        var environment = new Hashtable { ["AKKAKV_CLUSTER_SECRET"] = "a-test-secret" };
        return
        [
            .. parsed.Errors.Select(error => error.Message).Where(message => isComplete || !message.Contains("required", StringComparison.OrdinalIgnoreCase)),

            // Report unknown options explicitly, because the parser mistakes them for file names in commands that accept files.
            .. parsed.Tokens.Where(token => token.Type == TokenType.Argument && token.Value.StartsWith("--", StringComparison.Ordinal))
                .Select(token => $"unknown option {token.Value}"),
            .. sets.Length == 0 ? [] : ConfigurationLoader.Load(SystemDisk.Instance, [], sets, environment).Problems,
        ];
    }

    private static string FillPlaceholder(string argument) => argument switch
    {
        "ADDRESS" or "NODE" or "SENTINEL" or "STANDBY" or "HOST:PORT" => "127.0.0.1:7000",
        "SERVER" => "valkey-9",
        "path=value" => "akkakv.gateway.port=7001",
        _ => argument,
    };
}
