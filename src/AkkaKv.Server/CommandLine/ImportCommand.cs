using System.CommandLine;
using AkkaKv.Configuration;
using AkkaKv.Platform;
using AkkaKv.Server.RedisConf;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv import FILE</c>: prints a redis.conf or sentinel.conf as HOCON, and lists the directives that have no equivalent.</summary>
internal static class ImportCommand
{
    /// <summary>Creates the <c>akkakv import</c> command.</summary>
    public static Command Create()
    {
        var file = new Argument<string>("FILE") { Description = "A redis.conf or sentinel.conf." };
        var command = new Command(
            "import", "Translate a Redis or Redis Sentinel configuration for AkkaKv. Directives without an equivalent are listed on standard error.");
        command.Add(file);
        command.SetAction(parsed => Run(parsed.GetValue(file)!, Console.Out, Console.Error));
        return command;
    }

    internal static int Run(string file, TextWriter output, TextWriter error)
    {
        RedisDirective[] directives;
        try
        {
            directives = [.. RedisConfReader.ReadFile(file)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            error.WriteLine(e.Message);
            return ExitCodes.WrongConfiguration;
        }

        TranslatedSettings translated = RedisConfTranslator.Translate(directives, Array.Exists(directives, directive => directive.Name == "sentinel"));
        SettingsLayer settings = translated.Defaults;
        settings.Override(translated.Layer);
        IReadOnlyList<string> problems = ConfigurationLoader.Check(SystemDisk.Instance, settings);
        foreach (string line in translated.Notes.Concat(translated.Errors.Select(wrong => wrong.Message)).Concat(problems))
        {
            error.WriteLine(line);
        }

        EffectiveConfiguration.Write(settings, output, masksSecrets: false);
        return problems.Count == 0 && translated.Errors.Count == 0 ? ExitCodes.Ok : ExitCodes.WrongConfiguration;
    }
}
