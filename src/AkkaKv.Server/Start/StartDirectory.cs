using System.Security.Cryptography;
using System.Text;
using AkkaKv.Backup.Recovery;
using AkkaKv.Configuration;
using AkkaKv.Hocon;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>The directory of <c>akkakv start</c>: its configuration, its secrets, and the node's own directory.</summary>
internal sealed class StartDirectory(string path) : IDisposable
{
    /// <summary>The port of a machine's data node, which only other machines and the administration commands use.</summary>
    public const int DataPort = 6380;

    /// <summary>The port of a machine's sentinel.</summary>
    public const int SentinelPort = 26379;

    /// <summary>The page's port at 127.0.0.1. As in <c>akkakv local</c>, it is 40 above the port for clients. Other programs would want 8080.</summary>
    public const int PagePort = 6419;

    private const int ClusterPort = 16379;
    private const int PasswordDigits = 32;
    private const int TokenLengthMax = 4096;
    private const string ConfigurationName = "akkakv.conf";
    private const string NodeFolder = "node";
    private const string DirectoryKey = "  directory = ";

    private static readonly string[] SetupFiles =
    [
        "password", "join-token", "cluster-secret", "ca.crt", "node.crt", "node.key", SharedSecrets.BackupCredentials, SharedSecrets.StandbyCredentials,
        "tls.conf", "tls.pem", "page.conf", "address.conf", "founding", "draft.conf",
    ];

    private bool _wasCreated;

    /// <summary>Held during the set-up, so that a second command does not take the first one's files for leftovers.</summary>
    private FileStream? _lock;

    /// <summary>The directory's absolute path.</summary>
    public string FullPath { get; } = Path.GetFullPath(path);

    /// <summary>The configuration. It is written last, so a directory that has it is complete.</summary>
    public string Configuration => In(ConfigurationName);

    /// <summary>The configuration while the directory is being set up.</summary>
    public string Draft => In("draft.conf");

    /// <summary>
    /// The settings of <c>--tls</c>, if it was ever given. They are not in <see cref="Configuration"/>, where the last release would refuse them.
    /// </summary>
    public string TlsConfiguration => In("tls.conf");

    /// <summary>
    /// The setting that turns the page on in a new directory. It is not in <see cref="Configuration"/>, where the last release would refuse it.
    /// </summary>
    public string PageConfiguration => In("page.conf");

    /// <summary>The settings of a machine that has changed its address.</summary>
    public string AddressConfiguration => In("address.conf");

    /// <summary>The files that a start reads. Later ones override earlier ones.</summary>
    public string[] ConfigurationFiles =>
    [
        .. new[] { PageConfiguration }.Where(File.Exists),
        IsSetUp ? Configuration : Draft,
        .. new[] { AddressConfiguration, TlsConfiguration }.Where(File.Exists),
    ];

    /// <summary>The certificate of the cluster's authority.</summary>
    public string Authority => In("ca.crt");

    /// <summary>The generated certificate for applications. Its key is in the same file, so a crash cannot replace only one of them.</summary>
    public string ApplicationCertificate => In("tls.pem");

    /// <summary>The file with the password of applications and operators.</summary>
    public string Password => In("password");

    /// <summary>The file with the <see cref="JoinToken"/>.</summary>
    public string Token => In("join-token");

    /// <summary>The value of <c>akkakv.data-dir</c>.</summary>
    public string NodeDirectory => In(NodeFolder);

    /// <summary>Exists until the founder has given the cluster its <see cref="FirstPlacementRules"/>.</summary>
    public string FoundingMark => In("founding");

    /// <summary>Whether an earlier start has set the directory up.</summary>
    public bool IsSetUp => File.Exists(Configuration);

    /// <summary>Whether the configuration is missing or has no content, with which the process would be a standalone server without a password.</summary>
    public bool LacksConfiguration => !IsSetUp || File.ReadAllText(Configuration).All(letter => letter == '\0' || char.IsWhiteSpace(letter));

    /// <summary>Puts a recovered cluster's files in the place of those that <see cref="IsOfCluster"/> names.</summary>
    public DirectoryReplacement Replacement => new(SystemDisk.Instance, FullPath, ConfigurationName, IsOfCluster);

    private string DirectoryLine => DirectoryKey + HoconText.Quote(FullPath);

    /// <summary>Whether an entry of the directory belongs to a cluster or holds a server's data, and so is not a file of the operator's own.</summary>
    public static bool IsOfCluster(string name) => name is ConfigurationName or NodeFolder or "appendonlydir"
        || Path.GetExtension(name) is ".rdb" or ".aof" || SetupFiles.Any(file => name == file || name.StartsWith(file + ".", StringComparison.Ordinal));

    /// <summary>The name of the machine with this first address. It is also that of a folder.</summary>
    public static string NameOf(string advertise) => advertise.Replace(':', '_');

    /// <summary>Generates the password of a new cluster.</summary>
    public static string CreatePassword() => RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true);

    /// <summary>Reads a token.</summary>
    /// <exception cref="AdminException">The file is missing or has no token.</exception>
    public static JoinToken ReadToken(string file)
    {
        if (!File.Exists(file))
        {
            throw new AdminException($"{file} does not exist. Copy the file join-token from the directory of any machine of the cluster.");
        }

        // Editors and shells on Windows save a copy with a byte order mark, or in UTF-16.
        using var reader = new StreamReader(file, detectEncodingFromByteOrderMarks: true);
        var text = new char[TokenLengthMax];
        return JoinToken.Parse(new string(text, 0, reader.ReadBlock(text)))
            ?? throw new AdminException($"{file} is not a join token. Copy the file join-token from the directory of any machine of the cluster.");
    }

    /// <summary>Creates the directory if it is missing, and keeps other commands from setting it up.</summary>
    public FileStream Lock()
    {
        _wasCreated = !Directory.Exists(FullPath);
        DurableFiles.CreateDirectory(SystemDisk.Instance, FullPath);
        return new FileStream(In("set-up.lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
    }

    /// <summary>Makes sure that the directory has nothing but the leftovers of an interrupted set-up, and removes those.</summary>
    /// <param name="tokenFile">The token that the user has named, which may be inside the directory.</param>
    /// <exception cref="AdminException">The directory has other files.</exception>
    public void Prepare(string? tokenFile)
    {
        _lock = Lock();
        string? given = tokenFile is null ? null : Path.GetFullPath(tokenFile);
        if (!IsSetUp && File.Exists(Draft))
        {
            Clear(given);
        }

        if (Directory.EnumerateFileSystemEntries(FullPath).Except([given, _lock.Name, In("lost+found")]).FirstOrDefault() is { } other)
        {
            throw new AdminException($"{FullPath} is not empty: it has {Path.GetFileName(other)}, and no akkakv.conf of an earlier start. "
                + "To found a cluster with a server's data, use akkakv recover.");
        }
    }

    /// <summary>Writes the draft of the configuration, and the secrets.</summary>
    /// <param name="advertise">This machine's address.</param>
    /// <param name="zone">This machine's zone; empty for none.</param>
    /// <param name="seed">The host through which this machine joins; its own if it founds the cluster.</param>
    /// <param name="token">The cluster's token.</param>
    /// <param name="password">The cluster's password.</param>
    public void WriteDraft(string advertise, string zone, string seed, JoinToken token, string password)
    {
        var (authority, certificate, key) = token.IssueCertificate();
        Write(Draft, Describe(advertise, zone, seed));
        Write(PageConfiguration, $"""
            # Written by the first `akkakv start`, and read before akkakv.conf. To turn the page at 127.0.0.1 off, delete this file and restart.
            akkakv.http.loopback-port = {PagePort}
            """);
        Write(Token, token.Text);
        Write(Password, password);
        Write(In("cluster-secret"), token.ClusterSecret);
        Write(Authority, authority);
        Write(In("node.crt"), certificate);
        Write(In("node.key"), key);
        CreatePrivateNodeDirectory();
    }

    /// <summary>Saves the options of the first start. They come last, and so override the lines before them.</summary>
    public void AddToDraft(string[] lines, string command = "the first start")
    {
        if (lines.Length > 0)
        {
            Write(Draft, $"{File.ReadAllText(Draft)}\n# The options of {command}. They override the lines above.\n{string.Join('\n', lines)}");
        }
    }

    /// <summary>Durably writes a line into a file that only its owner may read.</summary>
    public static void Write(string file, string text) => DurableFiles.Write(SystemDisk.Instance, file, Encoding.UTF8.GetBytes(text + "\n"));

    /// <summary>Adds the settings that depend on others to the draft, before any option that overrides them.</summary>
    /// <param name="loaded">The draft with the options.</param>
    /// <param name="defaults">The settings that not every new directory gets.</param>
    public void AddDefaults(LoadedConfiguration loaded, ClusterDefaults defaults)
    {
        if (defaults.SplitsOnNeed)
        {
            InsertAfterPersistence("  sentinel.split-on-need = on");
        }

        if (defaults.ResumesAfterPowerLoss)
        {
            InsertAfterPersistence("  replication.quorum.resume-after-power-loss = on");
        }

        // The typed settings are still those of a spare, which has no files.
        if (SettingValueSyntax.TrySwitch(loaded.Effective.Settings["akkakv.persistence.appendonly"].Entry.Text, out bool isOn) && isOn)
        {
            InsertAfterPersistence("  # The append-only file has every write. Delete the next line if you turn it off.", "  persistence.save = \"\"");
        }
    }

    /// <summary>Reads the configuration. The options override the variables too, because the container image sets <c>AKKAKV_DATA_DIR</c>.</summary>
    public LoadedConfiguration Load(IEnumerable<string> options) => ConfigurationLoader.Load(
        SystemDisk.Instance, ConfigurationFiles, [.. options, $"akkakv.data-dir={NodeDirectory}"], Environment.GetEnvironmentVariables());

    /// <summary>Makes the draft the configuration. From then on the directory belongs to its cluster.</summary>
    public void Commit()
    {
        DurableFiles.Replace(SystemDisk.Instance, Draft, Configuration);
        Dispose();
    }

    /// <summary>Refuses a configuration without content.</summary>
    /// <exception cref="AdminException">The configuration was emptied.</exception>
    public void CheckNotEmptied()
    {
        if (LacksConfiguration)
        {
            throw new AdminException($"{Configuration} is empty: put a copy back, or {StateFile.JoinAgainRemedy}.");
        }
    }

    /// <summary>Makes the configuration name the files of this directory, if it was written in another place.</summary>
    public void FollowMove()
    {
        foreach (string file in ConfigurationFiles)
        {
            string[] lines = File.ReadAllLines(file);
            if (Array.FindIndex(lines, line => line.StartsWith(DirectoryKey, StringComparison.Ordinal)) is >= 0 and var index && lines[index] != DirectoryLine)
            {
                lines[index] = DirectoryLine;
                Write(file, string.Join('\n', lines));
            }
        }
    }

    /// <summary>Writes <see cref="AddressConfiguration"/>.</summary>
    public void WriteAddressConfiguration(string[] lines) => Write(AddressConfiguration, $"""
        # Written by `akkakv start` with a new --advertise, and read after akkakv.conf. The other machines go on knowing this one by announce-host.
        {string.Join('\n', lines)}
        """);

    /// <summary>Writes <see cref="TlsConfiguration"/>, given the absolute paths of the certificate for applications and of its key.</summary>
    public void WriteTlsConfiguration(string certFile, string keyFile) => Write(TlsConfiguration, $$"""
        # Written by `akkakv start --tls`, and read after akkakv.conf. To serve applications without TLS again, delete this file and restart.
        define {
        {{DirectoryLine}}
        }
        akkakv.tls.application-cert-file = {{DescribePath(certFile)}}
        akkakv.tls.application-key-file = {{DescribePath(keyFile)}}
        """);

    /// <inheritdoc/>
    public void Dispose() => _lock?.Dispose();

    /// <summary>Removes what a set-up has written. The node has never been part of a cluster, so it has no data.</summary>
    /// <param name="tokenFile">The token that the user has named, which stays.</param>
    public void Undo(string? tokenFile)
    {
        if (IsSetUp)
        {
            File.Move(Configuration, Draft);
        }

        Clear(tokenFile is null ? null : Path.GetFullPath(tokenFile));
        Dispose();
        if (_wasCreated && !Directory.EnumerateFileSystemEntries(FullPath).Any())
        {
            Directory.Delete(FullPath);
        }
    }

    private void InsertAfterPersistence(params string[] added)
    {
        List<string> lines = [.. File.ReadAllLines(Draft)];
        lines.InsertRange(lines.FindIndex(line => line.StartsWith("  persistence {", StringComparison.Ordinal)) + 1, added);
        Write(Draft, string.Join('\n', lines));
    }

    /// <summary>A directory that existed before keeps its mode, because it may be a volume that belongs to another user.</summary>
    private void CreatePrivateNodeDirectory()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Directory.CreateDirectory(NodeDirectory, OwnerOnly);
        if (_wasCreated)
        {
            File.SetUnixFileMode(FullPath, OwnerOnly);
        }
    }

    private void Clear(string? kept)
    {
        if (Directory.Exists(In(NodeFolder)))
        {
            Directory.Delete(In(NodeFolder), recursive: true);
        }

        // The draft goes last, because it shows whose the other files are.
        foreach (string file in SetupFiles.SelectMany(name => new[] { In(name + ".new"), In(name) }).Where(file => file != kept))
        {
            File.Delete(file);
        }
    }

    private string In(string name) => Path.Combine(FullPath, name);

    /// <summary>A path in HOCON. A file of this directory moves with it.</summary>
    private string DescribePath(string file) =>
        file == In(Path.GetFileName(file)) ? "${define.directory}" + HoconText.Quote("/" + Path.GetFileName(file)) : HoconText.Quote(file);

    private string Describe(string advertise, string zone, string seed) => $$"""
        # Written by the first `akkakv start`, and read by every later one. You may edit it, except for the name, the address and the ports of
        # the data node, the sentinel and the cluster. Those ports are the same on all machines. `akkakv check` with this file shows all settings.
        define {
          address = {{HoconText.Quote(advertise)}}
          # akkakv start corrects the next line when the directory has been moved.
        {{DirectoryLine}}
          password = ${define.directory}/password
        }
        akkakv {
          name = {{HoconText.Quote(NameOf(advertise))}}
          zone = {{HoconText.Quote(zone)}}
          data-dir = ${define.directory}/{{NodeFolder}}
          roles = [data, sentinel, router]

          # For applications.
          router { host = ${define.address}, port = 6379, tls-links = on }
          redis-version = "8.8"
          gateway.acl-categories = "redis"
          gateway.enable-debug-command = no
          keyspace.max-memory = "60%"
          persistence { appendonly = on, appendfsync = everysec }

          # To serve the metrics and the page to other machines, set a port. The key browser needs a login.
          http { host = ${define.address}, port = 0, data = on }

          shards = ["*"]
          leave-timeout = 0s
          gateway { host = ${define.address}, announce-host = ${define.address}, port = 0, tls-port = {{DataPort}}, password-file = ${define.password} }
          replication { tls = on, master-password-file = ${define.password}, quorum { nodes = ["*"], min-nodes = 1 } }
          sentinel { host = ${define.address}, port = {{SentinelPort}}, tls-links = on, password-file = ${define.password} }
          sentinel.master-defaults.password-file = ${define.password}
          cluster {
            roster = on
            host = ${define.address}
            port = {{ClusterPort}}
            seeds = [{{HoconText.Quote(new Protocol.HostPort(seed, ClusterPort).ToString())}}]
            secret-file = ${define.directory}/cluster-secret
            tls = on
          }
          tls {
            ca-file = ${define.directory}/ca.crt
            cert-file = ${define.directory}/node.crt
            key-file = ${define.directory}/node.key
            auth-clients-user = CN
          }
        }
        """;
}
