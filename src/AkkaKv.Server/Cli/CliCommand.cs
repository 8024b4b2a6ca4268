using System.CommandLine;
using System.Text;
using AkkaKv.Server.Cli.Prompting;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Cli;

/// <summary><c>akkakv cli</c>: a client with the options, output and exit codes of redis-cli.</summary>
/// <remarks>
/// It bypasses the parser of the other commands, which would take words of the user's command, such as <c>-h</c>, <c>--</c> or <c>@name</c>, for its own.
/// </remarks>
internal static class CliCommand
{
    /// <summary>The name of the <c>akkakv cli</c> command.</summary>
    public const string Name = "cli";

    /// <summary>The exit code when the reader of the output has gone. Shells report the same for a program that SIGPIPE has ended.</summary>
    private const int BrokenPipe = 141;

    /// <summary>Creates the entry in the list of commands.</summary>
    public static Command Create()
    {
        var command = new Command(Name, "Send commands to a server, like redis-cli: one, a pipe of them, or from a prompt.");
        command.SetAction(_ =>
        {
            Console.Error.WriteLine($"{Name} must be the first argument");
            return ExitCodes.Failed;
        });
        return command;
    }

    /// <summary>Runs the client with the arguments that follow <c>cli</c>, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        try
        {
            var options = CliOptions.Parse(ReadBytesOf(arguments));
            if (options.ShowsHelp)
            {
                Console.WriteLine(CliOptions.Usage);
                return ExitCodes.Ok;
            }

            if (options.WarnsOfPassword)
            {
                Console.Error.WriteLine($"Warning: other users can see a password on the command line. Prefer {ServerAddress.PasswordVariable}.");
            }

            var output = new CliOutput(options.Format ?? (Console.IsOutputRedirected ? ReplyFormat.Raw : ReplyFormat.Readable));
            using var connection = new CliConnection(options, output);
            return await RunAsync(options, connection, output).ConfigureAwait(false);
        }
        catch (OutputClosedException)
        {
            return BrokenPipe;
        }
        catch (Exception e) when (e is CliException or IOException)
        {
            Console.Error.WriteLine(e.Message);
            return ExitCodes.Failed;
        }
    }

    private static async Task<int> RunAsync(CliOptions options, CliConnection connection, CliOutput output)
    {
        if (options.Scans)
        {
            await KeyScan.RunAsync(options, connection, output).ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        if (options.SendsProtocol)
        {
            return await new BulkLoad(await connection.OpenSeparateAsync().ConfigureAwait(false)).RunAsync().ConfigureAwait(false);
        }

        var input = new StandardInput(Console.OpenStandardInput());
        var isPrompt = options.Words.Length == 0 && !Console.IsInputRedirected;
        var runner = new RequestRunner(connection, output, failsOnError: options.FailsOnError && !isPrompt);
        if (options.Words.Length > 0)
        {
            var request = new CliRequest(options.ReadsLastWord ? [.. options.Words, input.ReadToEnd()] : options.Words);
            await runner.RepeatAsync(request, options.Repeats, options.Interval, CancellationToken.None).ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        var interpreter = new LineInterpreter(runner, output);
        if (isPrompt)
        {
            await new PromptLoop(connection, interpreter).RunAsync().ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        for (var goesOn = true; goesOn && input.ReadLine() is { } line;)
        {
            goesOn = await interpreter.RunAsync(line, CancellationToken.None).ConfigureAwait(false);
        }

        return ExitCodes.Ok;
    }

    /// <summary>.NET replaces the bytes of an argument that are not UTF-8. Linux still has the original ones.</summary>
    private static byte[][] ReadBytesOf(string[] arguments)
    {
        if (!OperatingSystem.IsLinux() || arguments.All(argument => Ascii.IsValid(argument)))
        {
            return [.. arguments.Select(Encoding.UTF8.GetBytes)];
        }

        var words = Encoding.Latin1.GetString(File.ReadAllBytes("/proc/self/cmdline")).Split('\0')[..^1];
        return [.. words.TakeLast(arguments.Length).Select(Encoding.Latin1.GetBytes)];
    }
}
