using AkkaKv.Configuration;
using AkkaKv.Definitions;
using AkkaKv.Platform;
using AkkaKv.Server.RedisConf;

namespace AkkaKv.Server.CommandLine;

/// <summary>
/// Implements <c>akkakv redis-server …</c> and <c>akkakv redis-sentinel …</c>, which accept the files and options of those Redis programs and respond as they
/// do. It also runs if the executable itself has one of those names. <c>valkey-server</c> and <c>valkey-sentinel</c> are aliases.
/// </summary>
internal static class RedisProgramCommand
{
    private static readonly string[] Sentinels = ["redis-sentinel", "valkey-sentinel"];
    private static readonly string[] Programs = ["redis-server", "valkey-server", .. Sentinels];

    /// <summary>
    /// Returns the command-line arguments as redis-server or redis-sentinel would get them, with that program's name first. Returns null if the process was not
    /// started as one of those programs.
    /// </summary>
    public static string[]? ArgumentsOf(string[] arguments)
    {
        if (arguments is [var first, ..] && Programs.Contains(first))
        {
            return arguments;
        }

        string name = Path.GetFileNameWithoutExtension(ProgramName.Current);
        return Programs.Contains(name) ? [name, .. arguments] : null;
    }

    /// <summary>Runs the server, or prints the version or help as Redis's programs do.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        bool isSentinel = Sentinels.Contains(arguments[0]) || arguments.Contains("--sentinel");
        switch (arguments.ElementAtOrDefault(1))
        {
            case "-v" or "--version":
                RedisVersion version = Environment.GetEnvironmentVariable("AKKAKV_REDIS_VERSION") == "8.8" ? RedisVersion.Redis88 : RedisVersion.Redis70;
                Console.WriteLine(
                    $"Redis server v={version.Number()} sha=00000000:0 malloc=akkakv-{typeof(RedisProgramCommand).Assembly.GetName().Version!.ToString(3)} "
                        + $"bits=64 build=0");
                return ExitCodes.Ok;
            case "-h" or "--help":
                Console.WriteLine(Usage);
                return ExitCodes.Ok;
            case "--test-memory" or "--check-system":
                Console.Error.WriteLine($"{arguments[1]} is not supported. Use a dedicated program, such as memtester.");
                return ExitCodes.Failed;
        }

        var line = new RedisCommandLine(arguments[1..]);
        if (isSentinel && line.File is null)
        {
            Console.Error.WriteLine("Sentinel needs config file on disk to save state. Exiting...");
            return ExitCodes.Failed;
        }

        byte[] input = line.ReadsInput ? await ReadInputAsync().ConfigureAwait(false) : [];
        TranslatedSettings? settings = Translate(line, input, isSentinel);
        string origin = Environment.CurrentDirectory;
        string file = line.File is null ? "" : Path.GetFullPath(line.File);
        if (settings is null || !Enter(settings) || Load(settings, file) is not { } first)
        {
            return ExitCodes.Failed;
        }

        if (!Daemon.IsCurrentProcess)
        {
            foreach (string note in settings.Notes)
            {
                await Console.Error.WriteLineAsync(note).ConfigureAwait(false);
            }

            if (settings.Process.IsDaemon && !OperatingSystem.IsWindows())
            {
                return Daemon.Start(arguments, input, origin);
            }
        }

        using PidFile? pidFile = PidFile.Write(settings.Process);
        Daemon.Detach();
        LoadedConfiguration? loaded = first;
        return await NodeCommand.ServeAsync(() => Interlocked.Exchange(ref loaded, null) ?? Load(settings, file), endWithInput: false).ConfigureAwait(false);
    }

    /// <summary>Changes to the directory that <c>dir</c> names. As in Redis, all relative paths start there.</summary>
    private static bool Enter(TranslatedSettings settings)
    {
        if (settings.Directory is not { } directive)
        {
            return true;
        }

        try
        {
            Directory.SetCurrentDirectory(directive.Words[0]);
            settings.Set("akkakv.data-dir", Environment.CurrentDirectory, directive);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or System.Security.SecurityException)
        {
            string reason = e is UnauthorizedAccessException ? "Permission denied" : "No such file or directory";
            bool hasLostBackslashes = OperatingSystem.IsWindows() && directive.Text.Count('\\') > directive.Words[0].Count('\\');
            new RedisConfException(directive, hasLostBackslashes ? $"{reason}; {WindowsNames.BackslashAdvice}" : reason).Write(Console.Error);
            return false;
        }
    }

    private static string Usage =>
        """
        Usage: redis-server [/path/to/redis.conf] [options] [-]
               redis-server - (read the configuration from standard input)
               redis-server -v or --version
               redis-server -h or --help
               redis-sentinel /path/to/sentinel.conf, or redis-server /path/to/sentinel.conf --sentinel

        Options are lines of the file: --port 7777 --replicaof 127.0.0.1 8888 --save ""
        --redis-version 8.8 reports that version instead of 7.0. valkey-server and valkey-sentinel are the same programs.
        This is AkkaKv; `akkakv --help` shows what else it does.
        """;

    private static TranslatedSettings? Translate(RedisCommandLine line, byte[] input, bool isSentinel)
    {
        try
        {
            TranslatedSettings settings = RedisConfTranslator.Translate(line.Read(input), isSentinel, isForThisProcess: true);
            if (settings.Errors is not [var first, ..])
            {
                return settings;
            }

            first.Write(Console.Error);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            string reason = e switch
            {
                FileNotFoundException or DirectoryNotFoundException => "No such file or directory",
                UnauthorizedAccessException => "Permission denied",
                _ => e.Message,
            };
            Console.Error.WriteLine($"Fatal error, can't open config file '{(e as FileNotFoundException)?.FileName ?? line.File}': {reason}");
        }
        return null;
    }

    /// <summary>Loads the node's settings; returns null if they are invalid, after printing why.</summary>
    private static LoadedConfiguration? Load(TranslatedSettings translated, string file)
    {
        LoadedConfiguration loaded = ConfigurationLoader.Load(
            SystemDisk.Instance, translated.Defaults, translated.Layer, Environment.GetEnvironmentVariables());
        foreach (string problem in loaded.Problems)
        {
            if (translated.Find(problem) is { } directive)
            {
                new RedisConfException(directive, problem[(directive.Location.Length + 2)..]).Write(Console.Error);
            }
            else
            {
                Console.Error.WriteLine(problem);
            }
        }
        return loaded.Settings is not { } settings ? null : loaded with
        {
            Settings = settings with { ConfigFile = file, Shown = translated.Shown },
        };
    }

    private static async Task<byte[]> ReadInputAsync()
    {
        using var text = new MemoryStream();
        using Stream input = Console.OpenStandardInput();
        await input.CopyToAsync(text).ConfigureAwait(false);
        return text.ToArray();
    }
}
