using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Holds back a request whose outcome depends on the disk, such as ACL LOAD, while the host prepares it on another thread. The request then runs atomically
/// with the results. A transaction is prepared as a whole.
/// </summary>
/// <remarks>The server's own sessions are not prepared: they only repeat what has succeeded at another node.</remarks>
public sealed class RequestsAwaitingDisk
{
    private readonly ServerSettings _settings;
    private readonly IServerControl _server;
    private readonly BlockedSessions _waiting;
    private readonly List<BlockedOnPreparation> _waits = [];

    internal RequestsAwaitingDisk(ServerSettings settings, IServerControl server, BlockedSessions waiting)
    {
        _settings = settings;
        _server = server;
        _waiting = waiting;
    }

    /// <summary>The error of a request for which the disk has taken too long.</summary>
    internal static ReadOnlySpan<byte> Overdue => "MISCONF The disk does not respond. Nothing was executed."u8;

    /// <summary>The wait of the request that is being resumed, or that runs with its results; otherwise null.</summary>
    internal BlockedOnPreparation? Current { get; set; }

    /// <summary>Refuses the requests that have waited too long; call several times a second.</summary>
    public void Cron(long monotonicMs)
    {
        _waits.RemoveAll(wait => !ReferenceEquals(wait.Session.Blocked, wait));
        foreach (BlockedOnPreparation wait in _waits)
        {
            if (monotonicMs - (wait.SinceMs ??= monotonicMs) >= RepliesAwaitingDisk.StallMaxMs)
            {
                _waiting.Resume(wait);
            }
        }
    }

    /// <summary>The file operations that were done for the running request, with their results; null if there is no such request.</summary>
    public IReadOnlyDictionary<FilePreparation, FilePreparationResult>? Results => Current?.Results;

    /// <summary>Begins the preparations of a request. Returns null if it needs none.</summary>
    internal BlockedOnPreparation? Begin(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (session is not { Kind: SessionKind.Normal, Host.CanAwaitDisk: true })
        {
            return null;
        }

        HashSet<FilePreparation> needed = [];
        string directory = _settings.Get(Setting.Dir);
        Dictionary<ConfigParameter, string> tlsValues = [];
        AddNeeded(row, request, needed, ref directory, tlsValues);
        foreach (QueuedCommand queued in row == KnownCommands.Exec ? session.Transaction!.Commands : [])
        {
            AddNeeded(queued.Row, queued.Arguments.View, needed, ref directory, tlsValues);
        }

        // CONFIG SET refuses such a client, so its path must not be looked up.
        if (!_settings.ProtectedConfigs.Allows(session))
        {
            needed.RemoveWhere(step => step.Kind == FilePreparationKind.FindDirectory);
        }

        if (needed.Count == 0)
        {
            return null;
        }

        var wait = new BlockedOnPreparation(session, new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue, Missing = needed.Count };
        foreach (FilePreparation step in needed)
        {
            _server.Prepare(step, result =>
            {
                // A text that ACL SAVE has stored meanwhile is newer than the one that was read.
                wait.Results.TryAdd(step, result);
                if (--wait.Missing == 0 && ReferenceEquals(session.Blocked, wait))
                {
                    _waiting.Resume(wait);
                }
            });
        }

        if (wait.Missing > 0)
        {
            _waits.Add(wait);
        }

        return wait;
    }

    /// <summary>Why the running CONFIG SET cannot give a parameter the value that it now has in the settings; null if it can.</summary>
    /// <param name="parameter">The parameter that was changed.</param>
    /// <param name="directory">The value of <c>dir</c> before the change.</param>
    internal string? Refusal(ConfigParameter parameter, string directory) =>
        Current is { } wait && NeededFor(parameter, parameter.Show(_settings), directory) is { } step
            ? wait.Results.GetValueOrDefault(step, new("the directory was changed meanwhile")).Error
            : null;

    /// <summary>The ACL file's text for the running ACL LOAD.</summary>
    internal FilePreparationResult GetAclFile() =>
        Current?.Results.GetValueOrDefault(AclFileStep) is { Text: not null } result ? result : new("files are not read for this client");

    /// <summary>Gives the text that ACL SAVE is about to write to each ACL LOAD that runs after it, but whose read was queued before.</summary>
    internal void AclFileReplaced(string text)
    {
        foreach (BlockedOnPreparation? wait in (BlockedOnPreparation?[])[Current, .. _waits])
        {
            wait?.Results[AclFileStep] = new(null, text);
        }
    }

    private FilePreparation AclFileStep => new(FilePreparationKind.ReadAclFile, _settings.AclFile);

    private static FilePreparation? NeededFor(ConfigParameter? parameter, string value, string directory)
    {
        if (parameter == Setting.AppendOnly)
        {
            return value.ToLowerInvariant() switch
            {
                "yes" => new(FilePreparationKind.ProbeAof),
                "no" => new(FilePreparationKind.FlushAof),
                _ => null,
            };
        }

        return parameter != Setting.Dir ? null : new(FilePreparationKind.FindDirectory, value.Contains('\0') ? "" : Path.GetFullPath(value, directory));
    }

    private void AddNeeded(
        CommandRow row, in RequestArguments request, HashSet<FilePreparation> needed, ref string directory, Dictionary<ConfigParameter, string> tlsValues)
    {
        if (row.FullName == "acl|load" && _settings.AclFile.Length > 0)
        {
            needed.Add(AclFileStep);
        }

        bool loadsTlsFiles = false;
        for (int i = 2; row.FullName == "config|set" && i + 1 < request.Count; i += 2)
        {
            (ConfigParameter? parameter, string value) = (ConfigTable.Find(Encoding.UTF8.GetString(request[i])), Encoding.UTF8.GetString(request[i + 1]));
            if (NeededFor(parameter, value, directory) is { } step)
            {
                needed.Add(step);
                directory = step.Path.Length > 0 ? step.Path : directory;
            }
            else if (parameter is not null && TlsFileSettings.Contains(parameter))
            {
                (tlsValues[parameter], loadsTlsFiles) = (value, true);
            }
        }

        if (loadsTlsFiles)
        {
            needed.UnionWith(TlsFileSettings.ListReads(_settings, tlsValues));
        }
    }
}
