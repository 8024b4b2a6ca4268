using System.Text;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.Rotation;

/// <summary>
/// The secret files in the directory of <c>akkakv start</c>. A change of several files is first written to the <see cref="SecretRecord"/>, so a crash cannot
/// leave half of it. Otherwise the files count, and an operator may edit them. The methods throw what the disk throws.
/// </summary>
public sealed class SecretDirectory(IDisk disk, NodeSettings settings)
{
    private const string TokenName = "join-token";
    private const string PreviousSuffix = ".previous";

    private readonly string _path = Path.GetDirectoryName(Path.GetFullPath(settings.DataDir)) ?? "";
    private readonly SecretRecordFile _record = new(disk, settings.StateDirectory);

    /// <summary>Whether the node's directory lies in one of <c>akkakv start</c>.</summary>
    public bool Exists => settings.Cluster.HasRoster && Has(TokenName);

    /// <inheritdoc cref="SecretRecordFile.Read"/>
    public SecretRecord ReadRecord() => _record.Read();

    /// <summary>The token that the machine uses.</summary>
    /// <exception cref="FormatException">The file has no token.</exception>
    public JoinToken ReadToken() => JoinToken.Parse(Read(TokenName)) ?? throw new FormatException($"{PathOf(TokenName)} is not a join token");

    /// <summary>A shared secret as its files have it now, without a version.</summary>
    public SharedSecret ReadSecret(string name) => new() { Name = name, Value = Read(name), Previous = Read(name + PreviousSuffix) };

    /// <summary>Durably records a change, and writes its files.</summary>
    public void Commit(SecretRecord record)
    {
        _record.Write(record);
        Complete();
    }

    /// <summary>Writes the files of a change that was interrupted, if there is one, and returns the record.</summary>
    public SecretRecord Complete()
    {
        var record = _record.Read();
        if (record is { UnwrittenSecret: null, HasUnwrittenToken: false })
        {
            return record;
        }

        if (record.UnwrittenSecret is { } secret)
        {
            WriteWithPrevious(secret.Name, secret.Value, secret.Previous);
        }

        if (record.HasUnwrittenToken)
        {
            var tokens = MachineTokens.Of(record, this);
            var files = new TokenFiles(this);
            if (settings.Tls.CaFile.Length > 0)
            {
                files.WriteCertificates(tokens);
            }

            files.WriteSecret(tokens);
            Write(TokenName, tokens.InUse.Text);
        }

        (record.UnwrittenSecret, record.HasUnwrittenToken) = (null, false);
        _record.Write(record);
        return record;
    }

    /// <summary>Whether a configured path names this file of the directory.</summary>
    internal bool IsPathOf(string name, string? path) => !string.IsNullOrEmpty(path) && Path.GetFullPath(path) == PathOf(name);

    /// <summary>A file's text without its last line ends; empty if it is missing.</summary>
    internal string Read(string name) => Has(name) ? disk.ReadAllText(PathOf(name)).TrimEnd('\r', '\n') : "";

    /// <summary>Writes a secret and its <c>.previous</c> file, in an order in which a reader never misses a value that stays valid.</summary>
    internal void WriteWithPrevious(string name, string value, string previous)
    {
        if (previous.Length > 0)
        {
            Write(name + PreviousSuffix, previous);
        }

        Write(name, value);
        Write(name + PreviousSuffix, previous);
    }

    /// <summary>Replaces a file, unless it has this text. It keeps its permissions. An empty text deletes it.</summary>
    internal void Write(string name, string text)
    {
        if (text.Length == 0 && Has(name))
        {
            disk.Delete(PathOf(name));
        }
        else if (text != Read(name))
        {
            DurableFiles.Rewrite(disk, PathOf(name), Encoding.UTF8.GetBytes(text + "\n"));
            return;
        }

        // An earlier process may have made the change, and crashed before this.
        disk.SyncDirectory(_path);
    }

    private bool Has(string name) => disk.FileExists(PathOf(name));

    private string PathOf(string name) => Path.Combine(_path, name);
}
