using System.CommandLine;
using AkkaKv.Configuration;
using AkkaKv.Platform;

namespace AkkaKv.Server.CommandLine;

/// <summary>The file arguments and --set options that several commands take to name a configuration.</summary>
internal sealed class ConfigurationOptions
{
    private readonly Argument<string[]> _files = new("FILE")
    {
        Description = "HOCON files; a later one overrides an earlier one.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<string[]> _sets = CreateSetOption();

    /// <summary>Creates the option --set.</summary>
    public static Option<string[]> CreateSetOption() => new("--set")
    {
        Description = "One setting, which overrides files and environment. May be given more than once.",
        HelpName = "path=value",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = false,
    };

    /// <summary>Adds the arguments and options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Add(_files);
        command.Add(_sets);
    }

    /// <summary>Loads the configuration from the command line and this process's environment.</summary>
    public LoadedConfiguration Load(ParseResult parsed) => ConfigurationLoader.Load(
        SystemDisk.Instance,
        parsed.GetValue(_files) ?? [], parsed.GetValue(_sets) ?? [], Environment.GetEnvironmentVariables());

    /// <summary>Prints the configuration's errors, one per line, and returns whether there were any.</summary>
    public static bool Report(LoadedConfiguration loaded, TextWriter error)
    {
        foreach (string problem in loaded.Problems)
        {
            error.WriteLine(problem);
        }

        return loaded.Problems.Count > 0;
    }
}
