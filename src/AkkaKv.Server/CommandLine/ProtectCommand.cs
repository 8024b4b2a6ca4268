using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv protect …</c>: protects key prefixes and databases from eviction, in a cluster or at a single server.</summary>
internal sealed class ProtectCommand
{
    private readonly Command _command = new(
        "protect", $"Protect key prefixes and databases from eviction. A password is read from {ServerAddress.PasswordVariable}.");
    private readonly Option<string[]> _prefixes = new("--prefix") { Description = "The beginning of keys, as in queue:. Repeat it for several." };
    private readonly Option<string[]> _databases = new("--db") { Description = "The number of a database. Repeat it for several.", HelpName = "number" };

    private ProtectCommand()
    {
        var subcommands = new RuleSubcommands(_command, ListAsync);
        subcommands.Add(new("list", "Show what is protected."));
        subcommands.Add(
            new("add", "Never evict these keys. They still expire.") { _prefixes, _databases },
            result => ["EVICTION", "PROTECT", .. ReadRules(result)], FindProblem);
        subcommands.Add(
            new("remove", "Let these keys be evicted again.") { _prefixes, _databases },
            result => ["EVICTION", "UNPROTECT", .. ReadRules(result)], FindProblem);
    }

    /// <summary>Creates the <c>akkakv protect</c> command.</summary>
    public static Command Create() => new ProtectCommand()._command;

    private static async Task ListAsync(AdminSession session, HostPort server)
    {
        RespValue rules = await session.CallAsync(server, "EVICTION", "LIST").ConfigureAwait(false);
        IEnumerable<string> lines = rules[1].Items.Select(prefix => $"Keys that begin with '{prefix.Text}' are protected from eviction.")
            .Concat(rules[3].Items.Select(database => $"Database {database.Integer} is protected from eviction."));
        foreach (string line in lines.DefaultIfEmpty("Nothing is protected from eviction."))
        {
            session.Say(line);
        }
    }

    private string[] ReadRules(CommandResult result) =>
        [.. RuleSubcommands.WordsOf(result, _prefixes, "PREFIX"), .. RuleSubcommands.WordsOf(result, _databases, "DB")];

    private string? FindProblem(CommandResult result) =>
        ReadRules(result).Length == 0 ? $"{_prefixes.Name} or {_databases.Name} is required" : EvictionProtection.Parse(ReadRules(result), out _);
}
