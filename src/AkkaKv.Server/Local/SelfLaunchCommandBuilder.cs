using System.Diagnostics;

namespace AkkaKv.Server.Local;

/// <summary>Builds the command that starts this executable again, as a child process or from a shell.</summary>
internal static class SelfLaunchCommandBuilder
{
    /// <summary>The start of the command line that runs this program: either the executable itself, or <c>dotnet</c> followed by the assembly.</summary>
    public static IReadOnlyList<string> Command { get; } = Find();

    /// <summary>Returns the <c>ProcessStartInfo</c> that runs this executable as a child process with the given arguments.</summary>
    public static ProcessStartInfo StartInfo(IEnumerable<string> arguments) => new(Command[0], Command.Skip(1).Concat(arguments));

    /// <summary>Formats the shell command that runs this executable with the given arguments.</summary>
    public static string ShellLine(IEnumerable<string> arguments) =>
        OperatingSystem.IsWindows() ? WindowsShell.Line([.. Command, .. arguments]) : string.Join(' ', Command.Concat(arguments).Select(Quote));

    private static string[] Find()
    {
        string program = Environment.ProcessPath ?? throw new InvalidOperationException("the path of this process is not known");
        return Path.GetFileNameWithoutExtension(program) == "dotnet" ? [program, Environment.GetCommandLineArgs()[0]] : [program];
    }

    private static string Quote(string word) =>
        word.All(character => char.IsAsciiLetterOrDigit(character) || "/._-+=:,@%".Contains(character)) ? word : $"'{word.Replace("'", "'\\''")}'";
}
