using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Network.Tls;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Backups;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Rotation;

/// <summary><c>akkakv rotate</c>: changes the password or the join token of a cluster of <c>akkakv start</c>.</summary>
internal static class RotateCommand
{
    /// <summary>Creates the <c>akkakv rotate</c> command.</summary>
    public static Command Create() =>
        new("rotate", "Change the password or the join token on all machines, while the cluster serves.") { CreateForPassword(), CreateForToken() };

    private static Command CreateForPassword()
    {
        var finish = new Option<bool>("--finish") { Description = "The second step: refuse the old password. Run it when all clients have the new one." };
        var file = new Option<string?>("--password-file") { Description = "A file with the new password. Without it, one is generated.", HelpName = "file" };
        var command = new Command("password", "Give all machines a new password. The old one works until --finish.") { file, finish };
        return WithAction(command, async (parsed, access, cancel) =>
        {
            string? chosen = SourceOrTargetServerOptions.ReadSecret(parsed, file);
            if (chosen is not null && parsed.GetValue(finish))
            {
                throw new AdminException("Give --password-file to the first step, without --finish.");
            }

            // A space that an editor has left would become an invisible part of the password.
            if (chosen is not null && (chosen.Length == 0 || chosen != chosen.Trim() || chosen.AsSpan().ContainsAny('\r', '\n')))
            {
                throw new AdminException($"--password-file: expected one line with the password in {parsed.GetValue(file)}, and no spaces around it.");
            }

            using var rotation = new PasswordRotation(access, Console.Out);
            await (parsed.GetValue(finish) ? rotation.FinishAsync(cancel) : rotation.BeginAsync(chosen, cancel)).ConfigureAwait(false);
        });
    }

    private static Command CreateForToken()
    {
        var finish = new Option<bool>("--finish") { Description = "The second step: refuse the old token. Run it when all clients have the new ca.crt." };
        var command = new Command("token", "Give all machines a new join token, authority and keys. The old ones work until --finish.") { finish };
        return WithAction(command, (parsed, access, cancel) =>
        {
            var rotation = new TokenRotation(access, Console.Out);
            return parsed.GetValue(finish) ? rotation.FinishAsync(cancel) : rotation.BeginAsync(cancel);
        });
    }

    private static Command WithAction(Command command, Func<ParseResult, MemberAccess, CancellationToken, Task> run)
    {
        var dataDir = new Option<string>("--data-dir") { Description = "The directory of any running machine.", HelpName = "dir", Required = true };
        command.Options.Insert(0, dataDir);
        command.SetAction(async (parsed, cancel) =>
        {
            try
            {
                string path = parsed.GetValue(dataDir) is { Length: > 0 } given ? given : throw new AdminException("--data-dir: expected a directory.");
                await run(parsed, MemberAccess.Open(path), cancel).ConfigureAwait(false);
                return ExitCodes.Ok;
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                await Console.Error.WriteLineAsync("Interrupted. Run the same command again to complete it.").ConfigureAwait(false);
                return ExitCodes.Interrupted;
            }
            catch (Exception e) when (e is AdminException or BackupException or TlsConfigurationException or IOException or UnauthorizedAccessException
                or FormatException)
            {
                await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
                return ExitCodes.Failed;
            }
        });
        return command;
    }
}
